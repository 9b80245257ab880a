package io.surestate.server.subsystem.prediction;

import io.surestate.api.v1.Classification;
import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.classify.StatedTypes;
import io.surestate.scheduler.classify.TypeClassifier;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.function.Supplier;

/** Gives a submitted job that states no type its classification. Thread-safe. */
final class TypeRecognition {
    private final Supplier<StatedTypes> history;

    TypeRecognition(Supplier<StatedTypes> history) {
        this.history = history;
    }

    /** @param job has a classification if it states a type */
    Job admit(ClusterState state, Job job) {
        Job.Builder admitted = job.toBuilder();
        if (!job.getSpec().hasClassification()) {
            admitted.getSpecBuilder().setClassification(classify(state, job));
        }
        return admitted.build();
    }

    private Classification classify(ClusterState state, Job job) {
        boolean off = ResourceKinds.SETTINGS.in(state).values().stream().anyMatch(TypeRecognition::turnsOff);
        return off ? TypeClassifier.defaulted("recognition is off") : TypeClassifier.classify(job, history.get());
    }

    private static boolean turnsOff(ClusterSettings settings) {
        return settings.hasRecognizeJobTypes() && !settings.getRecognizeJobTypes();
    }
}
