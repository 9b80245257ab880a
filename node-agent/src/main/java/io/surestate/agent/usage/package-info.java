/** Measures what each task uses. */
@NullMarked
package io.surestate.agent.usage;

import org.jspecify.annotations.NullMarked;
