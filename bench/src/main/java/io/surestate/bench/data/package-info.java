/** Benchmarks of the copies that agents make of data sets. */
@NullMarked
package io.surestate.bench.data;

import org.jspecify.annotations.NullMarked;
