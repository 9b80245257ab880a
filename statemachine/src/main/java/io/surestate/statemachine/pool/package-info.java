/** The members of node pools, and their way from off to on and back. */
@NullMarked
package io.surestate.statemachine.pool;

import org.jspecify.annotations.NullMarked;
