/** Installs the Perl programs that run sbatch jobs and their steps. They are the resources of this package. */
@NullMarked
package io.surestate.agent.step;

import org.jspecify.annotations.NullMarked;
