/** The resource kinds, and the commands that change their objects. Start at {@link io.surestate.statemachine.resource.ResourceKind}. */
@NullMarked
package io.surestate.statemachine.resource;

import org.jspecify.annotations.NullMarked;
