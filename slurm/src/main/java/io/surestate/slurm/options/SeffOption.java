package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SEFF;

/** Declares the options of seff. */
public final class SeffOption {
    private static final OptionTable TABLE = new OptionTable(SEFF);

    public static final Option DEBUG = TABLE.flag("debug", "d");

    public static final OptionSyntax SYNTAX = TABLE.syntax(SEFF);

    private SeffOption() {}
}
