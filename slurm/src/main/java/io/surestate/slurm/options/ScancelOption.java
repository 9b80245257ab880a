package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SCANCEL;
import static io.surestate.slurm.options.VariableScope.COMMAND;
import static io.surestate.slurm.options.VariableScope.TRUE_OR_FALSE;

/** Declares the options of scancel. */
public final class ScancelOption {
    private static final OptionTable TABLE = new OptionTable(SCANCEL);

    public static final Option USER = TABLE.value("user", "u")
            .sharedAs(SharedOption.USER)
            .variable(COMMAND)
            .inHelp();
    public static final Option ME =
            TABLE.flag("me").sharedAs(SharedOption.ME).inHelp().excludes(USER);
    public static final Option NAME = TABLE.value("name", "jobname", "n")
            .sharedAs(SharedOption.NAME)
            .variable(COMMAND)
            .inHelp();
    public static final Option STATE = TABLE.value("state", "t")
            .sharedAs(SharedOption.STATE)
            .variable(COMMAND)
            .inHelp();
    public static final Option ACCOUNT = TABLE.value("account", "A")
            .sharedAs(SharedOption.ACCOUNT)
            .variable(COMMAND)
            .inHelp();
    public static final Option PARTITION = TABLE.value("partition", "p")
            .sharedAs(SharedOption.PARTITION)
            .variable(COMMAND)
            .inHelp();
    public static final Option QOS =
            TABLE.value("qos", "q").sharedAs(SharedOption.QOS).variable(COMMAND).inHelp();
    public static final Option NODELIST =
            TABLE.value("nodelist", "w").sharedAs(SharedOption.NODELIST).inHelp();
    public static final Option INTERACTIVE =
            TABLE.flag("interactive", "i").variable(TRUE_OR_FALSE).inHelp();
    public static final Option VERBOSE =
            TABLE.flag("verbose", "v").variable(TRUE_OR_FALSE).inHelp();
    public static final Option QUIET = TABLE.flag("quiet", "Q").inHelp();
    public static final Option SIGNAL = TABLE.value("signal", "s").inHelp();
    public static final Option BATCH =
            TABLE.flag("batch", "b").variable(TRUE_OR_FALSE).inHelp();
    public static final Option FULL =
            TABLE.flag("full", "f").variable(TRUE_OR_FALSE).inHelp();
    public static final Option CLUSTERS = TABLE.value("clusters", "M");
    public static final Option CTLD = TABLE.flag("ctld");

    /** scancel sets this option, because it tests each element of an array. */
    public static final Option ARRAY = TABLE.internal("array").sharedAs(SharedOption.ARRAY);

    public static final OptionSyntax SYNTAX = TABLE.syntax(SCANCEL);

    private ScancelOption() {}
}
