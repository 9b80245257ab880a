/** The Nodes and Agents gRPC services. */
@NullMarked
package io.surestate.server.subsystem.node;

import org.jspecify.annotations.NullMarked;
