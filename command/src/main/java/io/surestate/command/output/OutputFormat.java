package io.surestate.command.output;

/** The formats of the {@code --output} option. */
public enum OutputFormat {
    /** Human-readable text. */
    TABLE,
    JSON,
    YAML,
    /** Names alone, one a line. */
    NAME
}
