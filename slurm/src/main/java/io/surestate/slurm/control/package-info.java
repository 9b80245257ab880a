/** Changes and inspects jobs and nodes for scontrol, and has the prompts of scontrol and scancel. */
@NullMarked
package io.surestate.slurm.control;

import org.jspecify.annotations.NullMarked;
