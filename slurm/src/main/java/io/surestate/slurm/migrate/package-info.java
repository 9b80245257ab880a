/** Converts the rules of a Slurm site to objects for ssctl apply. Start at {@link io.surestate.slurm.migrate.SlurmSite}. */
@NullMarked
package io.surestate.slurm.migrate;

import org.jspecify.annotations.NullMarked;
