/** Converts the rules of a Slurm site to objects for ssctl apply. {@link io.surestate.slurm.migrate.SlurmSite} is the entry point. */
@NullMarked
package io.surestate.slurm.migrate;

import org.jspecify.annotations.NullMarked;
