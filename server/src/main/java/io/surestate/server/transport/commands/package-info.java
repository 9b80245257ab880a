/** The stream that carries many commands in a message. Each runs as a unary call within this process. */
@NullMarked
package io.surestate.server.transport.commands;

import org.jspecify.annotations.NullMarked;
