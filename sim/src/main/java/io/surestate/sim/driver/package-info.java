/** Runs the servers' scheduler in virtual time. Start at {@link io.surestate.sim.driver.ReplayDriver}. */
@NullMarked
package io.surestate.sim.driver;

import org.jspecify.annotations.NullMarked;
