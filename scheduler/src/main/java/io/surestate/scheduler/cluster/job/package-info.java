/** These classes read from stored jobs what the queue and its predictors need. */
@NullMarked
package io.surestate.scheduler.cluster.job;

import org.jspecify.annotations.NullMarked;
