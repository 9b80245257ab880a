/** Runs a user's scheduler, a program on one of the scheduler libraries, on a virtual cluster. */
@NullMarked
package io.surestate.sim.external;

import org.jspecify.annotations.NullMarked;
