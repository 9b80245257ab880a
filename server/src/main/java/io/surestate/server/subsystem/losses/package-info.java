/** Gives all device time a cause, from records and from sums that outlast them. */
@NullMarked
package io.surestate.server.subsystem.losses;

import org.jspecify.annotations.NullMarked;
