/** The command that shows demand forecasts and pre-allocations. */
@NullMarked
package io.surestate.cli.forecast;

import org.jspecify.annotations.NullMarked;
