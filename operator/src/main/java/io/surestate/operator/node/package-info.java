/** Runs the agents, and mirrors drains between Kubernetes and Surestate. */
@NullMarked
package io.surestate.operator.node;

import org.jspecify.annotations.NullMarked;
