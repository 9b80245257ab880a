/** Measures how well jobs are packed into supernodes. Start at {@link io.surestate.bench.supernode.SupernodeBench}. */
@NullMarked
package io.surestate.bench.supernode;

import org.jspecify.annotations.NullMarked;
