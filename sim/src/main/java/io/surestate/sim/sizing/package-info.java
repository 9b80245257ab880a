/** Replays the tasks of a workflow to compare ways of sizing their memory. */
@NullMarked
package io.surestate.sim.sizing;

import org.jspecify.annotations.NullMarked;
