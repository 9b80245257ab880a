/** Compares the schema and the reference pages with those of the last release. */
@NullMarked
package io.surestate.testkit.release;

import org.jspecify.annotations.NullMarked;
