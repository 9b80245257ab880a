/** Says what a start, growth, a replacement or a move asks for, and what it may use. */
@NullMarked
package io.surestate.scheduler.cluster.claim;

import org.jspecify.annotations.NullMarked;
