/** Prints results as tables, as JSON and YAML in the manifest dialect, or as bare names, and formats times and sizes for them. */
@NullMarked
package io.surestate.command.output;

import org.jspecify.annotations.NullMarked;
