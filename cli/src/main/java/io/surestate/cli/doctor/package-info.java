/** {@code ssctl doctor}: checks of a running cluster, and the support bundle. */
@NullMarked
package io.surestate.cli.doctor;

import org.jspecify.annotations.NullMarked;
