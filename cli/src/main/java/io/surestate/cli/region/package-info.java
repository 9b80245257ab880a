/** Commands for peer regions. */
@NullMarked
package io.surestate.cli.region;

import org.jspecify.annotations.NullMarked;
