/** Pure checks of a history, one class for each property. */
@NullMarked
package io.surestate.bench.faults.check;

import org.jspecify.annotations.NullMarked;
