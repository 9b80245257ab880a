/** The hosts, disks and processes that faults are injected into. */
@NullMarked
package io.surestate.bench.faults.testbed;

import org.jspecify.annotations.NullMarked;
