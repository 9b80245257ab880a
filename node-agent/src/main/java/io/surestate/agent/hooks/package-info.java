/** The operator's hooks on a node: health checks, the prolog and epilog of each job, and repairs. */
@NullMarked
package io.surestate.agent.hooks;

import org.jspecify.annotations.NullMarked;
