package io.surestate.command;

/** What a command's standard input is. */
public enum StandardInput {
    TERMINAL,
    /** As under nohup, which means that there is no input. */
    WRITE_ONLY,
    OTHER
}
