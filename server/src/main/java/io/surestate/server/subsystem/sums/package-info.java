/** Keeps the sums of what jobs held and used, which outlast their records, and reports from them. */
@NullMarked
package io.surestate.server.subsystem.sums;

import org.jspecify.annotations.NullMarked;
