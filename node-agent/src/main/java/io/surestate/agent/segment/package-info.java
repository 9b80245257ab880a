/** Network isolation of jobs, by nftables rules that match the cgroups of their tasks. */
@NullMarked
package io.surestate.agent.segment;

import org.jspecify.annotations.NullMarked;
