/** Refusals, which every layer raises and the transports return to the caller. */
@NullMarked
package io.surestate.server.error;

import org.jspecify.annotations.NullMarked;
