/** Flow-controlled relays of task output and exec streams between clients and agents. */
@NullMarked
package io.surestate.server.subsystem.node.relay;

import org.jspecify.annotations.NullMarked;
