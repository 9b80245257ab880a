/** The agent's endpoint for Prometheus, with the readings of each device. */
@NullMarked
package io.surestate.agent.metrics;

import org.jspecify.annotations.NullMarked;
