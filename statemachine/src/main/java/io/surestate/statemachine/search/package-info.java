/** Answers the filters of job lists from the indexes of the live state and of history. Apply does not use this package. */
@NullMarked
package io.surestate.statemachine.search;

import org.jspecify.annotations.NullMarked;
