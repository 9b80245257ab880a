/** Prepares what the programs of a batch task follow: its plans and its PATH. */
@NullMarked
package io.surestate.agent.batch;

import org.jspecify.annotations.NullMarked;
