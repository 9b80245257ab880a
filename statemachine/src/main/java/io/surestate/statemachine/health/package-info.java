/** What failed hooks do to a node: its automatic cordon, and the record of its repairs. */
@NullMarked
package io.surestate.statemachine.health;

import org.jspecify.annotations.NullMarked;
