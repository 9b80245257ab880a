/** These pure functions answer questions about a state. The state does not depend on them. */
@NullMarked
package io.surestate.statemachine.state.query;

import org.jspecify.annotations.NullMarked;
