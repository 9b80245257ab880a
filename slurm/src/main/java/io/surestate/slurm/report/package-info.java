/** Builds the reports of sreport from the sums of usage. */
@NullMarked
package io.surestate.slurm.report;

import org.jspecify.annotations.NullMarked;
