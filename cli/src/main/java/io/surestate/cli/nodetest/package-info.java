/** {@code ssctl node test}: runs a probe as a job on each node, and compares what it could use with what the node offers. */
@NullMarked
package io.surestate.cli.nodetest;

import org.jspecify.annotations.NullMarked;
