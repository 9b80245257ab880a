/** Reads finished jobs, archived tasks and job events in pages from the store, and keeps the indexes by which they are found. */
@NullMarked
package io.surestate.statemachine.history;

import org.jspecify.annotations.NullMarked;
