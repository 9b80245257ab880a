/** The watch API: streams applied changes to clients. */
@NullMarked
package io.surestate.server.subsystem.watch;

import org.jspecify.annotations.NullMarked;
