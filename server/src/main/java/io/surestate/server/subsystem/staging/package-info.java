/** Files that tasks start with: uploads, which are replicated beside the Raft log, and results of earlier jobs. */
@NullMarked
package io.surestate.server.subsystem.staging;

import org.jspecify.annotations.NullMarked;
