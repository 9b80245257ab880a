/** {@code ssctl upgrade check}: a trial of a new version on a copy of the live data. */
@NullMarked
package io.surestate.cli.upgrade;

import org.jspecify.annotations.NullMarked;
