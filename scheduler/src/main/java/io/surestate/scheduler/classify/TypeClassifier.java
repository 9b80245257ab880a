package io.surestate.scheduler.classify;

import io.surestate.api.v1.Classification;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TypeSource;
import io.surestate.scheduler.classify.Evidence.Rank;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;

/** Decides the type of a job that states none. The strongest evidence decides; if that disagrees, the classifier abstains. */
public final class TypeClassifier {
    private TypeClassifier() {}

    /** Returns the type with the source RECOGNIZED, or BATCH with the source DEFAULTED. */
    public static Classification classify(Job job, StatedTypes history) {
        EnumMap<Rank, Map<JobType, Evidence>> byRank = new EnumMap<>(Rank.class);
        JobEvidence.collect(job, evidence -> add(byRank, evidence));
        history.of(job)
                .ifPresent(type -> add(byRank, new Evidence(Rank.HISTORY, type, "earlier jobs of its kind stated it")));
        if (byRank.isEmpty()) {
            return defaulted("nothing indicates a type");
        }
        Map<JobType, Evidence> strongest = byRank.values().iterator().next();
        dropSideWork(strongest);
        Iterator<Evidence> left = strongest.values().iterator();
        Evidence first = left.next();
        if (left.hasNext()) {
            return defaulted(
                    "unsure, as it " + first.reason() + " and " + left.next().reason());
        }
        return Classification.newBuilder()
                .setType(first.type())
                .setSource(TypeSource.TYPE_SOURCE_RECOGNIZED)
                .setReason(first.reason())
                .build();
    }

    public static Classification defaulted(String reason) {
        return Classification.newBuilder()
                .setType(JobType.JOB_TYPE_BATCH)
                .setSource(TypeSource.TYPE_SOURCE_DEFAULTED)
                .setReason(reason)
                .build();
    }

    private static void add(Map<Rank, Map<JobType, Evidence>> byRank, Evidence evidence) {
        byRank.computeIfAbsent(evidence.rank(), rank -> new EnumMap<>(JobType.class))
                .putIfAbsent(evidence.type(), evidence);
    }

    /**
     * Drops the types of side work: a training also evaluates and serves its progress, a model server is a server, and
     * every job prepares data.
     */
    private static void dropSideWork(Map<JobType, Evidence> evidence) {
        if (evidence.containsKey(JobType.JOB_TYPE_AI_TRAINING)) {
            evidence.remove(JobType.JOB_TYPE_INFERENCE);
            evidence.remove(JobType.JOB_TYPE_SERVICE);
        }
        if (evidence.containsKey(JobType.JOB_TYPE_INFERENCE)) {
            evidence.remove(JobType.JOB_TYPE_SERVICE);
        }
        if (evidence.size() > 1) {
            evidence.remove(JobType.JOB_TYPE_BATCH);
        }
    }
}
