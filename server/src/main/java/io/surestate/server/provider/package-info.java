/** What switches the nodes of pools on and off. */
@NullMarked
package io.surestate.server.provider;

import org.jspecify.annotations.NullMarked;
