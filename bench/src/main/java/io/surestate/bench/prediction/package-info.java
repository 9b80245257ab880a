/** The cost and accuracy of the predictors of demand, size and type. */
@NullMarked
package io.surestate.bench.prediction;

import org.jspecify.annotations.NullMarked;
