/** Verification of OpenID Connect tokens. */
@NullMarked
package io.surestate.server.access.oidc;

import org.jspecify.annotations.NullMarked;
