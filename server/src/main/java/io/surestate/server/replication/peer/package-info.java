/** Calls to the client ports of the other servers. */
@NullMarked
package io.surestate.server.replication.peer;

import org.jspecify.annotations.NullMarked;
