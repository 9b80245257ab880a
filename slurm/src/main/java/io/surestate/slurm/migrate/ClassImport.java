package io.surestate.slurm.migrate;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.ClassUsers;

/** Holds what the imports of partitions and QOS have in common. */
final class ClassImport {
    /** The priorities of classes are this far apart, which is more than a job's own priority can overcome. */
    static final int PRIORITY_STEP = 2_500;

    /** An empty list would allow everybody. */
    static final ClassUsers ONLY_ADMIN =
            ClassUsers.newBuilder().addUsers("admin").build();

    private ClassImport() {}

    /** Returns whether a class can have this name; if not, that is reported. */
    static boolean take(Entry entry, String key, String name) {
        entry.take(key);
        boolean valid = JobClasses.isValidName(name);
        if (!valid) {
            entry.report(key, "It is left out: a class has up to 63 letters, digits and ._- and is not named none.");
        }
        return valid;
    }
}
