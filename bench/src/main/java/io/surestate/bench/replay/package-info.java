/** Replays jobs under power budgets and across regions. */
@NullMarked
package io.surestate.bench.replay;

import org.jspecify.annotations.NullMarked;
