/** Obtains, stores and refreshes OpenID Connect tokens. */
@NullMarked
package io.surestate.command.oidc;

import org.jspecify.annotations.NullMarked;
