/** The threads of a server. */
@NullMarked
package io.surestate.server.thread;

import org.jspecify.annotations.NullMarked;
