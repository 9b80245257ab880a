/** This package commits the steps of a rolling maintenance. */
@NullMarked
package io.surestate.statemachine.maintenance;

import org.jspecify.annotations.NullMarked;
