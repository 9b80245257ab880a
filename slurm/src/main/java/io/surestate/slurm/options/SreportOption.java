package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SREPORT;
import static io.surestate.slurm.options.VariableScope.COMMAND;

/** Declares the options of sreport. */
public final class SreportOption {
    private static final OptionTable TABLE = new OptionTable(SREPORT);

    public static final Option TIME = TABLE.value("time", "t").inHelp();
    public static final Option TRES = TABLE.value("tres", "T").variable(COMMAND).inHelp();
    public static final Option NOHEADER =
            TABLE.flag("noheader", "n").sharedAs(SharedOption.NOHEADER).inHelp();
    public static final Option PARSABLE =
            TABLE.flag("parsable", "p").sharedAs(SharedOption.PARSABLE).inHelp();
    public static final Option PARSABLE2 = TABLE.flag("parsable2", "P")
            .sharedAs(SharedOption.PARSABLE2)
            .inHelp()
            .excludes(PARSABLE);
    public static final Option ALL_CLUSTERS = TABLE.flag("all_clusters", "a");
    public static final Option CLUSTER = TABLE.value("cluster", "M");
    public static final Option LOCAL = TABLE.flag("local");
    public static final Option QUIET = TABLE.flag("quiet", "Q");
    public static final Option VERBOSE = TABLE.flag("verbose", "v");

    public static final OptionSyntax SYNTAX = TABLE.syntax(SREPORT);

    private SreportOption() {}
}
