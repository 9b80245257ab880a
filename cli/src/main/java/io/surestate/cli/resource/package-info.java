/** {@code ssctl apply}, {@code get}, {@code diff} and {@code delete}, which work on every resource kind. */
@NullMarked
package io.surestate.cli.resource;

import org.jspecify.annotations.NullMarked;
