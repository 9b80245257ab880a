/** Shows nodes, partitions and reservations, for sinfo and scontrol. */
@NullMarked
package io.surestate.slurm.node;

import org.jspecify.annotations.NullMarked;
