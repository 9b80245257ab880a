/** What many nodes cost the servers. */
@NullMarked
package io.surestate.bench.scale;

import org.jspecify.annotations.NullMarked;
