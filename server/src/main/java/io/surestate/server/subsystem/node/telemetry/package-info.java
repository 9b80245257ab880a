/** Node telemetry on the leader, and the pressure signals and gauges derived from it. */
@NullMarked
package io.surestate.server.subsystem.node.telemetry;

import org.jspecify.annotations.NullMarked;
