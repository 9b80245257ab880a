/** The rate and latency of jobs, from their submission to their end. */
@NullMarked
package io.surestate.bench.job;

import org.jspecify.annotations.NullMarked;
