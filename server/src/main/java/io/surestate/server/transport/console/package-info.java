/** The web console: its static files and its OIDC sign-in. */
@NullMarked
package io.surestate.server.transport.console;

import org.jspecify.annotations.NullMarked;
