package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SACCT;
import static io.surestate.slurm.options.VariableScope.DEFAULT_FORMAT;

/** Declares the options of sacct. */
public final class SacctOption {
    private static final OptionTable TABLE = new OptionTable(SACCT);

    public static final Option JOBS = TABLE.list("jobs", "j").inHelp();
    public static final Option USER =
            TABLE.list("user", "uid", "u").sharedAs(SharedOption.USER).inHelp();
    public static final Option ALLUSERS = TABLE.flag("allusers", "a").inHelp().excludes(USER);
    public static final Option NAME =
            TABLE.list("name").sharedAs(SharedOption.NAME).inHelp();
    public static final Option STATE =
            TABLE.list("state", "s").sharedAs(SharedOption.STATE).inHelp();
    public static final Option ACCOUNT = TABLE.list("account", "accounts", "A")
            .sharedAs(SharedOption.ACCOUNT)
            .inHelp();
    public static final Option PARTITION =
            TABLE.list("partition", "r").sharedAs(SharedOption.PARTITION).inHelp();
    public static final Option QOS =
            TABLE.list("qos", "q").sharedAs(SharedOption.QOS).inHelp();
    public static final Option NODELIST =
            TABLE.list("nodelist", "N").sharedAs(SharedOption.NODELIST).inHelp();
    public static final Option NNODES = TABLE.value("nnodes", "i").inHelp();
    public static final Option NCPUS = TABLE.value("ncpus", "I").inHelp();
    public static final Option TIMELIMIT_MIN = TABLE.value("timelimit-min", "k").inHelp();
    public static final Option TIMELIMIT_MAX = TABLE.value("timelimit-max", "K").inHelp();
    public static final Option GID = TABLE.list("gid", "group", "g").inHelp();
    public static final Option CONSTRAINTS = TABLE.list("constraints", "C").inHelp();
    public static final Option STARTTIME = TABLE.value("starttime", "S").inHelp();
    public static final Option ENDTIME = TABLE.value("endtime", "E").inHelp();
    public static final Option TRUNCATE = TABLE.flag("truncate", "T").inHelp();
    public static final Option DUPLICATES = TABLE.flag("duplicates", "D").inHelp();
    public static final Option ALLOCATIONS = TABLE.flag("allocations", "X").inHelp();
    public static final Option NOHEADER =
            TABLE.flag("noheader", "n").sharedAs(SharedOption.NOHEADER).inHelp();
    public static final Option BRIEF = TABLE.flag("brief", "b").inHelp();
    public static final Option LONG = TABLE.flag("long", "l").inHelp();
    public static final Option PARSABLE =
            TABLE.flag("parsable", "p").sharedAs(SharedOption.PARSABLE).inHelp();
    public static final Option PARSABLE2 = TABLE.flag("parsable2", "P")
            .sharedAs(SharedOption.PARSABLE2)
            .inHelp()
            .excludes(PARSABLE);
    public static final Option DELIMITER = TABLE.value("delimiter").inHelp();
    public static final Option ARRAY =
            TABLE.flag("array").sharedAs(SharedOption.ARRAY).inHelp();
    public static final Option UNITS = TABLE.value("units").inHelp();
    public static final Option FORMAT =
            TABLE.list("format", "fields", "o").variable(DEFAULT_FORMAT).inHelp();
    public static final Option HELPFORMAT = TABLE.flag("helpformat", "e").inHelp();
    public static final Option VERBOSE = TABLE.flag("verbose", "v").inHelp();
    public static final Option BATCH_SCRIPT = TABLE.flag("batch-script", "B").inHelp();
    public static final Option JSON = TABLE.flag("json").inHelp();
    public static final Option ALLCLUSTERS = TABLE.flag("allclusters", "L");
    public static final Option CLUSTERS = TABLE.value("clusters", "M");
    public static final Option LOCAL = TABLE.flag("local");
    public static final Option NOCONVERT = TABLE.flag("noconvert").sharedAs(SharedOption.NOCONVERT);

    /** sacct sets this option if nothing else selects users or jobs. */
    public static final Option ME =
            TABLE.internal("me").sharedAs(SharedOption.ME).excludes(USER, ALLUSERS);

    public static final OptionSyntax SYNTAX = TABLE.syntax(SACCT);

    private SacctOption() {}
}
