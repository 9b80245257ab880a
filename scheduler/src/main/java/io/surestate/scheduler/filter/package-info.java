/**
 * Has one class for each constraint on the nodes that a job may use. {@link io.surestate.scheduler.filter.NodeFilters}
 * lists them.
 */
@NullMarked
package io.surestate.scheduler.filter;

import org.jspecify.annotations.NullMarked;
