/** Compares the state of this replica with the others in the background, and stops it if it differs from a majority. */
@NullMarked
package io.surestate.server.replication.divergence;

import org.jspecify.annotations.NullMarked;
