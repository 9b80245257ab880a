/** The fault campaign: injects one fault after another into a cluster under load, and records a history. */
@NullMarked
package io.surestate.bench.faults;

import org.jspecify.annotations.NullMarked;
