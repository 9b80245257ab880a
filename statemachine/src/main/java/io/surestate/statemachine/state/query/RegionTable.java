package io.surestate.statemachine.state.query;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.JobImport;
import io.surestate.api.v1.Region;
import io.surestate.statemachine.state.ClusterState;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;

/** Reads the registered regions, and the records of the jobs that they have sent. */
public final class RegionTable {
    /** In a job's regions. */
    public static final String ANY = "any";

    private static final char SEPARATOR = '_';

    private RegionTable() {}

    public static SortedMap<String, Region> all(ClusterState state) {
        return state.resources().of(ConfigResource.KindCase.REGION, Region.class);
    }

    public static Optional<Region> local(ClusterState state) {
        return all(state).values().stream().filter(Region::getLocal).findFirst();
    }

    public static Optional<Region> peer(ClusterState state, String name) {
        return Optional.ofNullable(all(state).get(name)).filter(region -> !region.getLocal());
    }

    /** With an empty dispatch id, that of the record with the origin's revision. */
    public static String importId(String origin, String dispatchId) {
        return origin + SEPARATOR + dispatchId;
    }

    public static Optional<JobImport> imported(ClusterState state, String origin, String dispatchId) {
        return Optional.ofNullable(imports(state).get(importId(origin, dispatchId)));
    }

    /** The records of an origin's jobs. */
    public static Collection<JobImport> importsFrom(ClusterState state, String origin) {
        return imports(state)
                .subMap(importId(origin, "\0"), origin + (char) (SEPARATOR + 1))
                .values();
    }

    /** Whether a later request of the origin has been applied. */
    public static boolean isStale(ClusterState state, String origin, long revision) {
        return revision
                < imported(state, origin, "").map(JobImport::getOriginRevision).orElse(0L);
    }

    private static SortedMap<String, JobImport> imports(ClusterState state) {
        return state.resources().of(ConfigResource.KindCase.JOBIMPORT, JobImport.class);
    }
}
