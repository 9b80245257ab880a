/** Authentication of callers, the role of each RPC, and limits per principal. */
@NullMarked
package io.surestate.server.access.auth;

import org.jspecify.annotations.NullMarked;
