/**
 * JVMs that stay up between commands and run them for {@code ssctl-client.pl}: the command
 * service, for the short commands of all accounts of a host, and the resident process of one user. Any other command runs
 * in a JVM of its own.
 */
@NullMarked
package io.surestate.cli.resident;

import org.jspecify.annotations.NullMarked;
