/** Converts the rules of a Slurm site to objects for ssctl apply. Start at {@link io.surestate.cli.migrate.SlurmSite}. */
@NullMarked
package io.surestate.cli.migrate;

import org.jspecify.annotations.NullMarked;
