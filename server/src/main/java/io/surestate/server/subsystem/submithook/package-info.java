/** The operator's program that may refuse or amend a submitted job. Start at {@link io.surestate.server.subsystem.submithook.SubmitHook}. */
@NullMarked
package io.surestate.server.subsystem.submithook;

import org.jspecify.annotations.NullMarked;
