/**
 * Models the fabric as a tree over the nodes of a cluster: which nodes lie in which domain of each level, and how far
 * apart they are. Pure. Start at {@link io.surestate.scheduler.fabric.Fabric}.
 */
@NullMarked
package io.surestate.scheduler.fabric;

import org.jspecify.annotations.NullMarked;
