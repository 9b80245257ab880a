/**
 * Defines how jobs of each type are placed when they state no preference themselves. Start at
 * {@link io.surestate.scheduler.rule.Rule}.
 */
@NullMarked
package io.surestate.scheduler.rule;

import org.jspecify.annotations.NullMarked;
