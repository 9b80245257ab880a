/** Watches the state, rate and error counters of the RDMA ports of a node. */
@NullMarked
package io.surestate.agent.rdma;

import org.jspecify.annotations.NullMarked;
