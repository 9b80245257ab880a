/** Defines what all predictors share: how they learn from finished jobs, and which jobs are of one kind. Pure. */
@NullMarked
package io.surestate.scheduler.learning;

import org.jspecify.annotations.NullMarked;
