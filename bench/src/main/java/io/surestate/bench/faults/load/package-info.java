/** The clients and tasks of a campaign. */
@NullMarked
package io.surestate.bench.faults.load;

import org.jspecify.annotations.NullMarked;
