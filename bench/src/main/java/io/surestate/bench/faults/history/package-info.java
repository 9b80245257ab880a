/** What a campaign recorded, and its file. */
@NullMarked
package io.surestate.bench.faults.history;

import org.jspecify.annotations.NullMarked;
