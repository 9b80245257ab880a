/** Holds what srun and the agent that owns its steps say to each other. It is no API for other programs. */
@NullMarked
package io.surestate.api.step;

import org.jspecify.annotations.NullMarked;
