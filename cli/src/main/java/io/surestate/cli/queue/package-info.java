/** Commands for tenants, advance reservations and the queue. */
@NullMarked
package io.surestate.cli.queue;

import org.jspecify.annotations.NullMarked;
