/** Checks that a GPU is clean before the next task gets it. */
@NullMarked
package io.surestate.agent.handover;

import org.jspecify.annotations.NullMarked;
