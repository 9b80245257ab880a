/** What benchmarks share: server processes, callers, arguments and meters. */
@NullMarked
package io.surestate.bench.harness;

import org.jspecify.annotations.NullMarked;
