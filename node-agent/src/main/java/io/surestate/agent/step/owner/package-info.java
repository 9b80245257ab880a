/** Owns the steps of batch tasks. {@code StepOwner} decides, and the other classes connect it to sruns, nodes and the disk. */
@NullMarked
package io.surestate.agent.step.owner;

import org.jspecify.annotations.NullMarked;
