/**
 * Builds the scheduler's view from the replicated state, for server and simulator. It needs the optional dependency on
 * the state machine.
 */
@NullMarked
package io.surestate.scheduler.view;

import org.jspecify.annotations.NullMarked;
