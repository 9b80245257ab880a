/** What a task needs before its start and gives back after its end: the stage interface, and the runner of a list of stages. */
@NullMarked
package io.surestate.agent.stage;

import org.jspecify.annotations.NullMarked;
