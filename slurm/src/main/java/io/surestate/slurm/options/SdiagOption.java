package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SDIAG;

/** Declares the options of sdiag. */
public final class SdiagOption {
    private static final OptionTable TABLE = new OptionTable(SDIAG);

    public static final Option JSON = TABLE.flag("json").inHelp();
    public static final Option ALL = TABLE.flag("all", "a");
    public static final Option CLUSTER = TABLE.value("cluster", "M");

    public static final OptionSyntax SYNTAX = TABLE.syntax(SDIAG);

    private SdiagOption() {}
}
