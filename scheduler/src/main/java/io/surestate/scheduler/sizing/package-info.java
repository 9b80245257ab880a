/** Learns from measured use how much memory, CPU and device share each kind of job needs. */
@NullMarked
package io.surestate.scheduler.sizing;

import org.jspecify.annotations.NullMarked;
