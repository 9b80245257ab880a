/** Agent sessions on the leader: registration, leases, desired state and failure detection. Start at AgentHub. */
@NullMarked
package io.surestate.server.subsystem.node.session;

import org.jspecify.annotations.NullMarked;
