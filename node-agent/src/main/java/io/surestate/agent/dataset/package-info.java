/** Copies the data sets of tasks from shared storage to the disk of the node, and keeps the copies. */
@NullMarked
package io.surestate.agent.dataset;

import org.jspecify.annotations.NullMarked;
