/** What job classes mean for a submission and for the queue. */
@NullMarked
package io.surestate.scheduler.jobclass;

import org.jspecify.annotations.NullMarked;
