/** The outcomes of recent requests. */
@NullMarked
package io.surestate.server.subsystem.request;

import org.jspecify.annotations.NullMarked;
