/** The secrets that tasks get: their values, and the files in memory that hold them. */
@NullMarked
package io.surestate.agent.secret;

import org.jspecify.annotations.NullMarked;
