/** Waits for jobs, and reads their output and files. */
@NullMarked
package io.surestate.cli.job.follow;

import org.jspecify.annotations.NullMarked;
