/** Deletes the history that is beyond its limits. */
@NullMarked
package io.surestate.server.subsystem.history;

import org.jspecify.annotations.NullMarked;
