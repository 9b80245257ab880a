/**
 * Reaches users' paths, which may hang and may be closed to root. Start at {@link io.surestate.agent.files.UserFiles}.
 */
@NullMarked
package io.surestate.agent.files;

import org.jspecify.annotations.NullMarked;
