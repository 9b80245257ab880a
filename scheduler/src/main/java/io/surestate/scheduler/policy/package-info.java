/**
 * Has the policies that score placements. They compute from rows, learn only from arrivals, and have no thread, clock
 * or randomness of their own. Start at {@link io.surestate.scheduler.policy.Policy}.
 */
@NullMarked
package io.surestate.scheduler.policy;

import org.jspecify.annotations.NullMarked;
