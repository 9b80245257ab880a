/** The speed and quality of placement. */
@NullMarked
package io.surestate.bench.placement;

import org.jspecify.annotations.NullMarked;
