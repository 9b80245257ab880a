package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SCONTROL;

/** Declares the options of scontrol. */
public final class ScontrolOption {
    private static final OptionTable TABLE = new OptionTable(SCONTROL);

    public static final Option ONELINER = TABLE.flag("oneliner", "o").inHelp("-o for one line per record");
    public static final Option DETAILS = TABLE.flag("details", "d").inHelp("-d for a job's cores and devices");
    public static final Option VERBOSE = TABLE.flag("verbose", "v").inHelp();
    public static final Option JSON = TABLE.flag("json").inHelp("--json for ping and most of show");
    public static final Option ALL = TABLE.flag("all", "a");
    public static final Option CLUSTERS = TABLE.value("clusters", "cluster", "M");
    public static final Option FUTURE = TABLE.flag("future", "F");
    public static final Option LOCAL = TABLE.flag("local");
    public static final Option QUIET = TABLE.flag("quiet", "Q");

    public static final OptionSyntax SYNTAX = TABLE.syntax(SCONTROL);

    private ScontrolOption() {}
}
