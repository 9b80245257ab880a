/** Reads the nodes of a cluster, and checks its feature level. */
@NullMarked
package io.surestate.command.cluster;

import org.jspecify.annotations.NullMarked;
