/** Every limit that a user or a peer can reach, by area. Each name ends with its unit. */
@NullMarked
package io.surestate.api.limits;

import org.jspecify.annotations.NullMarked;
