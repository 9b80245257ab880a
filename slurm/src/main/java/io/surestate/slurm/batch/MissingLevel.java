package io.surestate.slurm.batch;

import com.google.protobuf.Descriptors.Descriptor;
import io.surestate.api.field.NeededLevel;
import java.util.Optional;

/** Tells whether a cluster is too old for the job field that an option sets. The field declares the level that it needs. */
final class MissingLevel {
    private MissingLevel() {}

    /** Returns the field's feature level if the cluster is below it. */
    static Optional<Integer> of(SbatchJob.ClusterFacts cluster, Descriptor type, int fieldNumber) {
        return Optional.of(NeededLevel.ofField(type, fieldNumber)).filter(level -> cluster.featureLevel() < level);
    }
}
