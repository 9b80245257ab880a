package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SINFO;
import static io.surestate.slurm.options.VariableScope.COMMAND;
import static io.surestate.slurm.options.VariableScope.DEFAULT_FORMAT;

/** Declares the options of sinfo. */
public final class SinfoOption {
    private static final OptionTable TABLE = new OptionTable(SINFO);

    public static final Option BY_NODE = TABLE.flag("Node", "N").inHelp();
    public static final Option LONG =
            TABLE.flag("long", "l").sharedAs(SharedOption.LONG).inHelp();
    public static final Option SUMMARIZE = TABLE.flag("summarize", "s").inHelp();
    public static final Option LIST_REASONS = TABLE.flag("list-reasons", "R").inHelp();
    public static final Option RESERVATION = TABLE.flag("reservation", "T").inHelp();
    public static final Option NODES = TABLE.value("nodes", "n").inHelp();
    public static final Option PARTITION =
            TABLE.value("partition", "p").variable(COMMAND).inHelp();
    public static final Option STATES = TABLE.value("states", "t").inHelp();
    public static final Option DEAD = TABLE.flag("dead", "d").inHelp();
    public static final Option RESPONDING = TABLE.flag("responding", "r").inHelp();
    public static final Option NOHEADER =
            TABLE.flag("noheader", "h").sharedAs(SharedOption.NOHEADER).inHelp();
    public static final Option FORMAT = TABLE.value("format", "o")
            .sharedAs(SharedOption.FORMAT)
            .variable(DEFAULT_FORMAT)
            .inHelp();
    public static final Option FORMAT_BY_NAME = TABLE.value("Format", "O")
            .sharedAs(SharedOption.FORMAT_BY_NAME)
            .inHelp()
            .excludes(FORMAT);
    public static final Option SORT = TABLE.value("sort", "S").variable(COMMAND).inHelp();
    public static final Option ITERATE =
            TABLE.value("iterate", "i").sharedAs(SharedOption.ITERATE).inHelp();
    public static final Option VERBOSE =
            TABLE.flag("verbose", "v").sharedAs(SharedOption.VERBOSE).inHelp();
    public static final Option JSON =
            TABLE.flag("json").sharedAs(SharedOption.JSON).inHelp();
    public static final Option ALL = TABLE.flag("all", "a");
    public static final Option CLUSTERS = TABLE.value("clusters", "cluster", "M");
    public static final Option EXACT = TABLE.flag("exact", "e");
    public static final Option HIDE = TABLE.flag("hide");
    public static final Option LOCAL = TABLE.flag("local");
    public static final Option NOCONVERT = TABLE.flag("noconvert");

    public static final OptionSyntax SYNTAX = TABLE.syntax(SINFO);

    private SinfoOption() {}
}
