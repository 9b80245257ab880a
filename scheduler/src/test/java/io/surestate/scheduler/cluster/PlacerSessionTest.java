package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.virtual.BuiltinPlacer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions of the built-in placer, beside calls that send everything. */
class PlacerSessionTest extends RackFixture {
    private final BuiltinPlacer placer = new BuiltinPlacer();

    private PlaceGangRequest.Builder request(String name, int tasks, int gpus) {
        Job.Builder job = TestCluster.job("t", name, tasks, gpus, 0);
        job.getSpecBuilder().setScheduler("mine");
        return PlaceGangRequest.newBuilder()
                .setTenant("t")
                .setJobUid(cluster.cluster.submit(job.build()).getUid());
    }

    private PlaceGangResponse place(String caller, PlaceGangRequest.Builder request) {
        return placer.place(caller, cluster.state(), cluster.now(), request.build());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aSessionFindsRoomExactlyWhenACallWithEverythingDoes(long seed) {
        racks("65");
        Random random = new Random(seed);
        List<PlaceGangRequest.Builder> requests = new ArrayList<>();
        for (int number = 0; number < 80; number++) {
            requests.add(request("j" + number, 1 + random.nextInt(2), 1 + random.nextInt(4)));
        }
        List<String> victims = new ArrayList<>(List.of("a6", "a7", "b7"));
        List<GangPlacement> evictions = new ArrayList<>();
        Map<String, GangPlacement> placed = new LinkedHashMap<>();
        int step = 0;
        int misfits = 0;
        for (PlaceGangRequest.Builder plain : requests) {
            PlaceGangRequest.Builder next = plain.clone().setSession("s").setStep(step);
            if (!placed.isEmpty() && random.nextInt(4) == 0) {
                String uid = List.copyOf(placed.keySet()).get(random.nextInt(placed.size()));
                placed.remove(uid);
                next.addWithdrawn(uid);
            }
            if (!victims.isEmpty() && random.nextInt(15) == 0) {
                evictions.add(eviction(victims.remove(0)));
                next.addAssumed(evictions.get(evictions.size() - 1));
            }
            plain.addAllAssumed(evictions).addAllAssumed(placed.values());
            // The call of another caller sometimes comes between two steps.
            boolean fits = (random.nextInt(3) == 0 ? placer : new BuiltinPlacer())
                    .place("other", cluster.state(), cluster.now(), plain.build())
                    .hasGang();

            PlaceGangResponse response = place("caller", next);

            assertThat(response.hasGang()).as(response.getReason()).isEqualTo(fits);
            step = response.getNextStep();
            assertThat(step).isPositive();
            if (fits) {
                placed.put(plain.getJobUid(), response.getGang());
            } else {
                misfits++;
            }
        }
        assertThat(misfits).isBetween(1, 70);
        for (GangPlacement gang : evictions) {
            var stopped = cluster.cluster.victims(List.of(gang));
            cluster.cluster.commit(Plan.newBuilder().addGangs(gang).build());
            stopped.forEach(cluster.cluster::stop);
        }
        // The ledger refuses a device that was given twice.
        cluster.cluster.commit(Plan.newBuilder()
                .setScheduler("mine")
                .addAllGangs(placed.values())
                .build());
    }

    private GangPlacement eviction(String name) {
        var entry = cluster.state().job(cluster.live(name).getUid()).orElseThrow();
        return GangPlacement.newBuilder()
                .addAllEvictions(JobFacts.evictions(JobFacts.allocations(cluster.state(), entry), ""))
                .build();
    }

    @Test
    void aRepeatedRequestAnotherCallerAndTooManySessionsLoseTheSession() {
        racks("8");
        PlaceGangRequest.Builder first = request("a", 1, 1).setSession("s");
        PlaceGangRequest.Builder second = request("b", 1, 1).setSession("s");
        second.setStep(place("caller", first).getNextStep());
        assertThat(place("other", second).getSessionLost()).isTrue();
        assertThat(place("caller", second).hasGang()).isTrue();
        assertThat(place("caller", second))
                .isEqualTo(PlaceGangResponse.newBuilder().setSessionLost(true).build());

        second.setStep(place("caller", first).getNextStep());
        place("caller", first);
        assertThat(place("caller", second).getSessionLost()).isTrue();

        second.setStep(place("caller", first).getNextStep());
        for (int caller = 0; caller < LedgerLimits.PLACER_SESSIONS_MAX; caller++) {
            place("caller-" + caller, first);
        }
        assertThat(place("caller", second).getSessionLost()).isTrue();
    }
}
