/** These classes read the domains and conditions of nodes. */
@NullMarked
package io.surestate.api.node;

import org.jspecify.annotations.NullMarked;
