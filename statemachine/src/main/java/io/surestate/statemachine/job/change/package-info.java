/** These handlers change a job that exists, at the request of a user or of a controller. */
@NullMarked
package io.surestate.statemachine.job.change;

import org.jspecify.annotations.NullMarked;
