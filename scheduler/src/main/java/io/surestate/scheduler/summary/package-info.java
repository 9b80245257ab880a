/** Reports how topology domains are used, and in which of them a job is. */
@NullMarked
package io.surestate.scheduler.summary;

import org.jspecify.annotations.NullMarked;
