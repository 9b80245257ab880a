/** Outages and availability, computed from histories. */
@NullMarked
package io.surestate.bench.faults.report;

import org.jspecify.annotations.NullMarked;
