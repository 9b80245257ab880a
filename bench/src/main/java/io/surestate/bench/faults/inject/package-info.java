/** The kinds of fault, each with the evidence that it took effect. */
@NullMarked
package io.surestate.bench.faults.inject;

import org.jspecify.annotations.NullMarked;
