/** Decides when node pools grow and shrink. */
@NullMarked
package io.surestate.scheduler.autoscale;

import org.jspecify.annotations.NullMarked;
