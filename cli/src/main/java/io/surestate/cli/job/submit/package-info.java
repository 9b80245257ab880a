/** Turns options, scripts and job files into jobs, and submits them. */
@NullMarked
package io.surestate.cli.job.submit;

import org.jspecify.annotations.NullMarked;
