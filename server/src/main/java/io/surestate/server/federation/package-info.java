/** Connections to peer regions, and how their servers identify themselves. */
@NullMarked
package io.surestate.server.federation;

import org.jspecify.annotations.NullMarked;
