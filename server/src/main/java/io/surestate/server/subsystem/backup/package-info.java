/** Backups: the file, its transfer, its schedule, and a snapshot fetched from another server by the same means. */
@NullMarked
package io.surestate.server.subsystem.backup;

import org.jspecify.annotations.NullMarked;
