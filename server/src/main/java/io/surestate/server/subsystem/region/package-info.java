/** Sends jobs to peer regions, and runs theirs. */
@NullMarked
package io.surestate.server.subsystem.region;

import org.jspecify.annotations.NullMarked;
