package io.surestate.command;

/** Says what a command's standard input is. */
public enum StandardInput {
    TERMINAL,
    /** The input is open only for writing, as under nohup, which means that there is no input. */
    WRITE_ONLY,
    OTHER
}
