/** The commands that change a live job. */
@NullMarked
package io.surestate.cli.job.change;

import org.jspecify.annotations.NullMarked;
