/** The commands for secrets. */
@NullMarked
package io.surestate.cli.secret;

import org.jspecify.annotations.NullMarked;
