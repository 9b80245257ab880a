/** Runs the servers: bootstrap, membership, restarts, the feature level and backups. */
@NullMarked
package io.surestate.operator.server;

import org.jspecify.annotations.NullMarked;
