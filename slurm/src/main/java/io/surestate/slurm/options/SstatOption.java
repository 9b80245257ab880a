package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SSTAT;

/** Declares the options of sstat. */
public final class SstatOption {
    private static final OptionTable TABLE = new OptionTable(SSTAT);

    public static final Option JOBS = TABLE.list("jobs", "j").inHelp();
    public static final Option ALLSTEPS = TABLE.flag("allsteps", "a").inHelp();
    public static final Option NOHEADER =
            TABLE.flag("noheader", "n").sharedAs(SharedOption.NOHEADER).inHelp();
    public static final Option PARSABLE =
            TABLE.flag("parsable", "p").sharedAs(SharedOption.PARSABLE).inHelp();
    public static final Option PARSABLE2 = TABLE.flag("parsable2", "P")
            .sharedAs(SharedOption.PARSABLE2)
            .inHelp()
            .excludes(PARSABLE);
    public static final Option FORMAT = TABLE.list("format", "fields", "o").inHelp();
    public static final Option HELPFORMAT = TABLE.flag("helpformat", "e").inHelp();
    public static final Option NOCONVERT = TABLE.flag("noconvert");

    public static final OptionSyntax SYNTAX = TABLE.syntax(SSTAT);

    private SstatOption() {}
}
