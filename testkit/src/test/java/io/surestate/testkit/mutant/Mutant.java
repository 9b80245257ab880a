package io.surestate.testkit.mutant;

import java.util.List;

/**
 * A mutant is a defect, with the trial that shows it.
 *
 * @param name what is wrong
 * @param seed the first one that shows it, or 0 if the trial is scripted
 */
record Mutant(String name, Class<? extends Trial> trial, long seed, List<Edit> edits) {
    Mutant {
        edits = List.copyOf(edits);
    }

    Mutant(String name, long seed, List<Edit> edits) {
        this(name, SeedTrial.class, seed, edits);
    }

    /** Compiles the defect, and returns its trial in a copy of the project that has it. */
    Trial load() throws ReflectiveOperationException {
        return new MutantLoader(new MutantCompiler().compile(this), Mutant.class.getClassLoader()).create(trial);
    }

    @Override
    public String toString() {
        return name;
    }
}
