/** The leader's job controller: time limits, deadlines, start times, dependencies and arrays. */
@NullMarked
package io.surestate.server.subsystem.job.batch;

import org.jspecify.annotations.NullMarked;
