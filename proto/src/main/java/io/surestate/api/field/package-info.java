/** These classes read what each field of a job declares in its option {@code job_field}, and what it inherits. */
@NullMarked
package io.surestate.api.field;

import org.jspecify.annotations.NullMarked;
