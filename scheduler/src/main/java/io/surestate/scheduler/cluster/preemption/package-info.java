/** These classes choose the running gangs that must stop so that a waiting job can start. */
@NullMarked
package io.surestate.scheduler.cluster.preemption;

import org.jspecify.annotations.NullMarked;
