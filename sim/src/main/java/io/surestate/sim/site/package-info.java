/** Replays the accounting records of a Slurm site under its imported rules. Start at {@link io.surestate.sim.site.SiteReplay}. */
@NullMarked
package io.surestate.sim.site;

import org.jspecify.annotations.NullMarked;
