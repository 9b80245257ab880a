package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SQUEUE;
import static io.surestate.slurm.options.VariableScope.COMMAND;
import static io.surestate.slurm.options.VariableScope.DEFAULT_FORMAT;

/** Declares the options of squeue. */
public final class SqueueOption {
    private static final OptionTable TABLE = new OptionTable(SQUEUE);

    public static final Option JOBS = TABLE.optional("jobs", "j").inHelp();
    public static final Option USER = TABLE.value("user", "users", "u")
            .sharedAs(SharedOption.USER)
            .variable("USERS", COMMAND)
            .inHelp();
    public static final Option ME =
            TABLE.flag("me").sharedAs(SharedOption.ME).inHelp().excludes(USER);
    public static final Option NAME = TABLE.value("name", "n")
            .sharedAs(SharedOption.NAME)
            .variable("NAMES", COMMAND)
            .inHelp();
    public static final Option STATE = TABLE.value("state", "states", "t")
            .sharedAs(SharedOption.STATE)
            .variable("STATES", COMMAND)
            .inHelp();
    public static final Option ACCOUNT = TABLE.value("account", "A")
            .sharedAs(SharedOption.ACCOUNT)
            .variable(COMMAND)
            .inHelp();
    public static final Option PARTITION = TABLE.value("partition", "partitions", "p")
            .sharedAs(SharedOption.PARTITION)
            .variable(COMMAND)
            .inHelp();
    public static final Option QOS =
            TABLE.value("qos", "q").sharedAs(SharedOption.QOS).variable(COMMAND).inHelp();
    public static final Option NODELIST = TABLE.value("nodelist", "nodes", "w")
            .sharedAs(SharedOption.NODELIST)
            .inHelp();
    public static final Option ARRAY = TABLE.flag("array", "r")
            .sharedAs(SharedOption.ARRAY)
            .variable(COMMAND)
            .inHelp();
    public static final Option NOHEADER =
            TABLE.flag("noheader", "h").sharedAs(SharedOption.NOHEADER).inHelp();
    public static final Option LONG =
            TABLE.flag("long", "l").sharedAs(SharedOption.LONG).inHelp();
    public static final Option FORMAT = TABLE.value("format", "o")
            .sharedAs(SharedOption.FORMAT)
            .variable(DEFAULT_FORMAT)
            .inHelp();
    public static final Option FORMAT_BY_NAME = TABLE.value("Format", "O")
            .sharedAs(SharedOption.FORMAT_BY_NAME)
            .variable("FORMAT2", DEFAULT_FORMAT)
            .inHelp()
            .excludes(FORMAT);
    public static final Option SORT = TABLE.value("sort", "S").variable(COMMAND).inHelp();
    public static final Option LICENSES =
            TABLE.value("licenses", "L").variable(COMMAND).inHelp();
    public static final Option ITERATE =
            TABLE.value("iterate", "i").sharedAs(SharedOption.ITERATE).inHelp();
    public static final Option VERBOSE =
            TABLE.flag("verbose", "v").sharedAs(SharedOption.VERBOSE).inHelp();
    public static final Option STEPS = TABLE.optional("steps", "s").inHelp();
    public static final Option START = TABLE.flag("start").inHelp();
    public static final Option JSON =
            TABLE.flag("json").sharedAs(SharedOption.JSON).inHelp();
    public static final Option ONLY_JOB_STATE = TABLE.flag("only-job-state").inHelp();
    public static final Option ALL = TABLE.flag("all", "a");
    public static final Option CLUSTERS = TABLE.value("clusters", "cluster", "M");
    public static final Option HIDE = TABLE.flag("hide");
    public static final Option LOCAL = TABLE.flag("local");
    public static final Option NOCONVERT = TABLE.flag("noconvert").sharedAs(SharedOption.NOCONVERT);

    public static final OptionSyntax SYNTAX = TABLE.syntax(SQUEUE);

    private SqueueOption() {}
}
