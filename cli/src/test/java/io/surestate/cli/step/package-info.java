/** Tests. */
@NullMarked
package io.surestate.cli.step;

import org.jspecify.annotations.NullMarked;
