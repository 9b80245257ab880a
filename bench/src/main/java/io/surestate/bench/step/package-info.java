/** These nodes simulate their part of a step, for a real srun. */
@NullMarked
package io.surestate.bench.step;

import org.jspecify.annotations.NullMarked;
