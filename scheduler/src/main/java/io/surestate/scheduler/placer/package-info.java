/** The search for the best node of one task: scores by a policy, cached per shape. Start at {@link io.surestate.scheduler.placer.Placer}. */
@NullMarked
package io.surestate.scheduler.placer;

import org.jspecify.annotations.NullMarked;
