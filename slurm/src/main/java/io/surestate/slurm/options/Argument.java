package io.surestate.slurm.options;

/** Says what follows the name of an option on a command line. */
enum Argument {
    /** The option is a flag. */
    NONE,
    /** The option is a flag whose value is how often it is given. */
    COUNTED,
    /** The option may have a value, which must be in the same word. */
    OPTIONAL,
    /** The option needs a value, and the last one counts. */
    REQUIRED,
    /** The option needs a list, to which each repetition adds. */
    LIST;

    boolean needsValue() {
        return this == REQUIRED || this == LIST;
    }

    boolean takesValue() {
        return needsValue() || this == OPTIONAL;
    }
}
