/**
 * Storage: one ordered key space per {@link io.surestate.statemachine.store.Family}, written in batches, and
 * snapshot directories made of it. The only package that knows RocksDB.
 */
@NullMarked
package io.surestate.statemachine.store;

import org.jspecify.annotations.NullMarked;
