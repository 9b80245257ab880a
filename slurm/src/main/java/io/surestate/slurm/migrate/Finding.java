package io.surestate.slurm.migrate;

/**
 * A setting of Slurm that the import did not carry over, or not exactly.
 *
 * @param place file and line
 * @param subject such as {@code partition debug}
 * @param setting such as {@code maxjobs=4}
 * @param affectsJobs false if it only configures Slurm's own daemons
 */
record Finding(String place, String subject, String setting, String reason, boolean affectsJobs) {}
