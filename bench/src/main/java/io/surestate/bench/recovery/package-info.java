/** Measures the time to recover from the loss of servers and nodes. */
@NullMarked
package io.surestate.bench.recovery;

import org.jspecify.annotations.NullMarked;
