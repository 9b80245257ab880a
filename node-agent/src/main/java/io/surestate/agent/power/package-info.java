/** Enforces power caps and CPU frequencies, and restores the former limits. */
@NullMarked
package io.surestate.agent.power;

import org.jspecify.annotations.NullMarked;
