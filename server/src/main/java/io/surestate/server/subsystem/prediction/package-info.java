/** Keeps the predictors up to date on the leader, and applies them to submitted jobs. */
@NullMarked
package io.surestate.server.subsystem.prediction;

import org.jspecify.annotations.NullMarked;
