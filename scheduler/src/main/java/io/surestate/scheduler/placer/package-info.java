/**
 * Searches for the best node of one task, with a policy's scores, which are cached per shape. Start at
 * {@link io.surestate.scheduler.placer.Placer}.
 */
@NullMarked
package io.surestate.scheduler.placer;

import org.jspecify.annotations.NullMarked;
