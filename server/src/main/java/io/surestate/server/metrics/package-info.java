/** The metrics of a server. */
@NullMarked
package io.surestate.server.metrics;

import org.jspecify.annotations.NullMarked;
