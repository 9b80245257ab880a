/** Output formats: tables, JSON and YAML in the manifest dialect, and bare names. */
@NullMarked
package io.surestate.command.output;

import org.jspecify.annotations.NullMarked;
