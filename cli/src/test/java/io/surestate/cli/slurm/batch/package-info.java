/** Tests. */
@NullMarked
package io.surestate.cli.slurm.batch;

import org.jspecify.annotations.NullMarked;
