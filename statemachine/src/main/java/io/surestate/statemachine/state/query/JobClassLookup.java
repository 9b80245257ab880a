package io.surestate.statemachine.state.query;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSpec;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads the classes of a job from a state. Pure. */
public final class JobClassLookup {
    private JobClassLookup() {}

    /** Returns the classes that the job names and that still exist. */
    public static List<JobClass> of(ClusterState state, JobSpec spec) {
        List<String> names = JobClasses.of(spec);
        if (names.isEmpty()) {
            return List.of();
        }
        return names.stream().map(all(state)::get).filter(Objects::nonNull).toList();
    }

    public static Map<String, JobClass> all(ClusterState state) {
        return state.resources().of(KindCase.JOBCLASS, JobClass.class);
    }
}
