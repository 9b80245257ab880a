/** Keeps power budgets: adjusts caps, and reads cooling units. */
@NullMarked
package io.surestate.server.subsystem.power;

import org.jspecify.annotations.NullMarked;
