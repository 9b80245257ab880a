package io.surestate.slurm.options;

/** Names an option in a lookup. {@link SlurmOptions} throws if its command does not declare that option. */
public sealed interface OptionKey permits Option, SharedOption, OptionKey.IfDeclared {
    /** Returns a key that reads as absent in a command without this option. It is for code that serves several commands. */
    default OptionKey ifDeclared() {
        return new IfDeclared(this);
    }

    /** Wraps a key that the command may lack. */
    record IfDeclared(OptionKey key) implements OptionKey {}
}
