/** Servers, agents and commands share these rules about principals. */
@NullMarked
package io.surestate.api.access;

import org.jspecify.annotations.NullMarked;
