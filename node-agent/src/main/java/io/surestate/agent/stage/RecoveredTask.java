package io.surestate.agent.stage;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.TaskReport;
import java.util.Optional;

/**
 * A task that a stage has found in its journal.
 *
 * @param end how it ended, unless the driver has launched it; empty = it may still start
 */
public record RecoveredTask(DesiredTask task, Optional<TaskReport> end) {}
