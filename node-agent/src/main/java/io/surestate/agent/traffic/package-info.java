/** Measures how busy the network interfaces and RDMA ports of a node are. */
@NullMarked
package io.surestate.agent.traffic;

import org.jspecify.annotations.NullMarked;
