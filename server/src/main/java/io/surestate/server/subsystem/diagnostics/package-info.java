/** What {@code ssctl doctor} reads from the servers. */
@NullMarked
package io.surestate.server.subsystem.diagnostics;

import org.jspecify.annotations.NullMarked;
