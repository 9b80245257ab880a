/** Grows and shrinks node pools. */
@NullMarked
package io.surestate.server.subsystem.pool;

import org.jspecify.annotations.NullMarked;
