/** Metrics and health over HTTP. */
@NullMarked
package io.surestate.server.transport.http;

import org.jspecify.annotations.NullMarked;
