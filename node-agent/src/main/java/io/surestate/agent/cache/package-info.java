/** Keeps images and data sets on the disk of a node, and evicts those that no task needs. */
@NullMarked
package io.surestate.agent.cache;

import org.jspecify.annotations.NullMarked;
