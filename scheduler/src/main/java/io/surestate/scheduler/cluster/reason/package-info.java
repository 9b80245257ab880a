/** Each class here words one cause for which a job can wait. */
@NullMarked
package io.surestate.scheduler.cluster.reason;

import org.jspecify.annotations.NullMarked;
