package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SSHARE;

/** Declares the options of sshare. */
public final class SshareOption {
    private static final OptionTable TABLE = new OptionTable(SSHARE);

    public static final Option ACCOUNTS = TABLE.value("accounts", "A").inHelp();
    public static final Option USERS = TABLE.value("users", "u").inHelp();
    public static final Option USERS_ONLY = TABLE.flag("Users", "U").inHelp();
    public static final Option ALL = TABLE.flag("all", "a").inHelp();
    public static final Option NOHEADER =
            TABLE.flag("noheader", "n").sharedAs(SharedOption.NOHEADER).inHelp();
    public static final Option PARSABLE =
            TABLE.flag("parsable", "p").sharedAs(SharedOption.PARSABLE).inHelp();
    public static final Option PARSABLE2 = TABLE.flag("parsable2", "P")
            .sharedAs(SharedOption.PARSABLE2)
            .inHelp()
            .excludes(PARSABLE);
    public static final Option FORMAT = TABLE.value("format", "o").inHelp();
    public static final Option CLUSTERS = TABLE.value("clusters", "M");
    public static final Option LONG = TABLE.flag("long", "l");

    public static final OptionSyntax SYNTAX = TABLE.syntax(SSHARE);

    private SshareOption() {}
}
