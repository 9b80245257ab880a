/** Runs a scheduler that is one function of a {@link io.surestate.client.scheduler.Round}, on a cluster or on a trace. */
@NullMarked
package io.surestate.client.scheduler;

import org.jspecify.annotations.NullMarked;
