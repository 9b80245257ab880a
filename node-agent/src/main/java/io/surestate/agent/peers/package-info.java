/** The file in which the tasks of a job with independent groups find each other. */
@NullMarked
package io.surestate.agent.peers;

import org.jspecify.annotations.NullMarked;
