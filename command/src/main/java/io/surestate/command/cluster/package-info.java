/** Reads the nodes of a cluster, and changes their cordons. */
@NullMarked
package io.surestate.command.cluster;

import org.jspecify.annotations.NullMarked;
