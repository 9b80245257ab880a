/** What a server exports for Prometheus: its own state, that of the cluster, and the addresses of the agents. */
@NullMarked
package io.surestate.server.subsystem.monitoring;

import org.jspecify.annotations.NullMarked;
