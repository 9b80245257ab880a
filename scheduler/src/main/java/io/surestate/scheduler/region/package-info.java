/** Compares the regions that could run a job. */
@NullMarked
package io.surestate.scheduler.region;

import org.jspecify.annotations.NullMarked;
