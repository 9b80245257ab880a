/** Does what scontrol and scancel ask for. */
@NullMarked
package io.surestate.slurm.control;

import org.jspecify.annotations.NullMarked;
