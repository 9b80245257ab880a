package io.surestate.slurm.migrate;

/**
 * Describes a setting of Slurm that the import did not carry over, or not exactly.
 *
 * @param place file and line
 * @param subject is a name such as {@code partition debug}
 * @param setting is a text such as {@code maxjobs=4}
 * @param affectsJobs is false if it only configures Slurm's own daemons
 */
record Finding(String place, String subject, String setting, String reason, boolean affectsJobs) {}
