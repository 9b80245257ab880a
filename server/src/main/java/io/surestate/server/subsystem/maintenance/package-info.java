/** This package runs rolling maintenances on the leader. */
@NullMarked
package io.surestate.server.subsystem.maintenance;

import org.jspecify.annotations.NullMarked;
