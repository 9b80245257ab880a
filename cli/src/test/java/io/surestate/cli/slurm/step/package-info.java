/** Tests. */
@NullMarked
package io.surestate.cli.slurm.step;

import org.jspecify.annotations.NullMarked;
