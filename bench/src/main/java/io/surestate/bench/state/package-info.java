/** Measures the apply thread of the state machine. */
@NullMarked
package io.surestate.bench.state;

import org.jspecify.annotations.NullMarked;
