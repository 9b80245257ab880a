/** Divides the limits that all callers share, so that one principal cannot exhaust them for the others. */
@NullMarked
package io.surestate.server.share;

import org.jspecify.annotations.NullMarked;
