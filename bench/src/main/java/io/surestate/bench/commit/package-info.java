/** The rate and latency of commits. */
@NullMarked
package io.surestate.bench.commit;

import org.jspecify.annotations.NullMarked;
