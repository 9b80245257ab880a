/** Finds the servers and the credentials, logs in and out, and opens the session through which commands call the cluster. */
@NullMarked
package io.surestate.command.connect;

import org.jspecify.annotations.NullMarked;
