/** Directories on disk: removal and durability. */
@NullMarked
package io.surestate.server.replication.disk;

import org.jspecify.annotations.NullMarked;
