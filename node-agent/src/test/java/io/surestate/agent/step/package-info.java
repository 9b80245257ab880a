/** Tests of the step runtime. */
@NullMarked
package io.surestate.agent.step;

import org.jspecify.annotations.NullMarked;
