/** Gives a task that holds {@code storage} a directory on that disk, and holds it to its size. */
@NullMarked
package io.surestate.agent.storage;

import org.jspecify.annotations.NullMarked;
