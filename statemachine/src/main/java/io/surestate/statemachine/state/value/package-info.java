/** The tables of the state are made of these immutable values, which know no table themselves. */
@NullMarked
package io.surestate.statemachine.state.value;

import org.jspecify.annotations.NullMarked;
