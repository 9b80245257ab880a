/** Identifies Unix accounts by the tokens that login hosts and nodes sign, and maps them to tenants. */
@NullMarked
package io.surestate.server.access.login;

import org.jspecify.annotations.NullMarked;
