/** Who a caller is and what it did: authentication, OpenID Connect and the audit log. */
@NullMarked
package io.surestate.server.access;

import org.jspecify.annotations.NullMarked;
