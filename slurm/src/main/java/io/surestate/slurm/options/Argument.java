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
    LIST,
    /** The option needs a list, to which a later line of a script adds too. */
    SCRIPT_LIST;

    boolean isList() {
        return this == LIST || this == SCRIPT_LIST;
    }

    boolean needsValue() {
        return this == REQUIRED || isList();
    }

    boolean takesValue() {
        return needsValue() || this == OPTIONAL;
    }
}
