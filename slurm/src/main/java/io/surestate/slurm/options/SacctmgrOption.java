package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SACCTMGR;

/** Declares the options of sacctmgr. */
public final class SacctmgrOption {
    private static final OptionTable TABLE = new OptionTable(SACCTMGR);

    public static final Option NOHEADER =
            TABLE.flag("noheader", "n").sharedAs(SharedOption.NOHEADER).inHelp();
    public static final Option PARSABLE =
            TABLE.flag("parsable", "p").sharedAs(SharedOption.PARSABLE).inHelp();
    public static final Option PARSABLE2 = TABLE.flag("parsable2", "P")
            .sharedAs(SharedOption.PARSABLE2)
            .inHelp()
            .excludes(PARSABLE);
    public static final Option ASSOCIATIONS = TABLE.flag("associations", "s").inHelp();
    public static final Option IMMEDIATE = TABLE.flag("immediate", "i");
    public static final Option QUIET = TABLE.flag("quiet", "Q");
    public static final Option READONLY = TABLE.flag("readonly", "r");

    // sacctmgr sets these options from conditions such as accounts=A,B.

    public static final Option ACCOUNT = TABLE.internal("account");
    public static final Option USER = TABLE.internal("user");
    public static final Option QOS = TABLE.internal("qos");
    public static final Option CLUSTER = TABLE.internal("cluster");
    public static final Option FORMAT = TABLE.internal("format");

    public static final OptionSyntax SYNTAX = TABLE.syntax(SACCTMGR);

    private SacctmgrOption() {}
}
