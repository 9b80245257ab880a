/** What many nodes cost the servers and the console. */
@NullMarked
package io.surestate.bench.scale;

import org.jspecify.annotations.NullMarked;
