/** Shows nodes, partitions, reservations and the topology, for sinfo and scontrol. */
@NullMarked
package io.surestate.slurm.node;

import org.jspecify.annotations.NullMarked;
