/** Runs commands in tasks, and forwards their ports. */
@NullMarked
package io.surestate.cli.job.exec;

import org.jspecify.annotations.NullMarked;
