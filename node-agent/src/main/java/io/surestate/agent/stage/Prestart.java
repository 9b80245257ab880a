package io.surestate.agent.stage;

import java.io.IOException;
import java.util.List;

/** What a driver calls once a task's directory and cgroup exist, before it starts the program. May block. */
public interface Prestart {
    void run(Launch launch) throws StageException;

    /** The prestart steps of these stages, in their order. */
    static Prestart of(List<TaskStage> stages) {
        return launch -> {
            for (TaskStage stage : stages) {
                try {
                    stage.prestart(launch);
                } catch (IOException failed) {
                    throw new StageException(stage.failureCode(), failed);
                }
            }
        };
    }
}
