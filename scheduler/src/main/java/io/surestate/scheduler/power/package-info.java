/** Decides the power caps of running tasks, and which jobs leave a budget that is exceeded. */
@NullMarked
package io.surestate.scheduler.power;

import org.jspecify.annotations.NullMarked;
