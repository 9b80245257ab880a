/** The capabilities of a server, one package each. Start at {@link io.surestate.server.subsystem.Subsystem}. */
@NullMarked
package io.surestate.server.subsystem;

import org.jspecify.annotations.NullMarked;
