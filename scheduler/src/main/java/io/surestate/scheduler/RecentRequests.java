package io.surestate.scheduler;

import io.surestate.api.JobTypes;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.gang.GangRequest;
import io.surestate.scheduler.rule.Rules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Keeps the {@link GangRequests#starts} of recent specs, since a job that waits is searched again after each release. Not thread-safe. */
final class RecentRequests {
    private static final int SPECS_MAX = 1_024;

    private final Map<JobSpec, List<GangRequest>> bySpec = new LinkedHashMap<>();
    private Rules rules = Rules.STANDARD;
    private Set<String> clusterWide = Set.of();

    /** Forgets the requests if other rules are in effect, or the view has other cluster-wide resources. */
    void follow(PlacementView view, Rules inEffect) {
        Set<String> names = view.consumables().uses().keySet();
        if (!inEffect.equals(rules) || !names.equals(clusterWide)) {
            bySpec.clear();
        }
        rules = inEffect;
        clusterWide = names;
    }

    List<GangRequest> of(JobSpec spec, ClusterConsumables consumables) {
        if (bySpec.size() > SPECS_MAX) {
            bySpec.remove(bySpec.keySet().iterator().next());
        }
        return bySpec.computeIfAbsent(
                spec,
                same -> GangRequests.starts(
                        spec, consumables, rules.of(JobTypes.effective(spec)), rules.of(spec.getType())));
    }
}
