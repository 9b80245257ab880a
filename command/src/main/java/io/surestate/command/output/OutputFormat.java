package io.surestate.command.output;

/** Lists the formats of the {@code --output} option. */
public enum OutputFormat {
    /** The output is human-readable text. */
    TABLE,
    JSON,
    YAML,
    /** The output has only names, one a line. */
    NAME
}
