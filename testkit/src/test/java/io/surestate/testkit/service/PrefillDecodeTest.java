package io.surestate.testkit.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobDomain;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.SharedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Applies the example of two services that share an IMEX channel to a server with two simulated racks. */
@Tag("services")
class PrefillDecodeTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @RegisterExtension
    private static final SharedCluster CLUSTER =
            new SharedCluster(36, cluster -> cluster.startFakeNodes("racks", "2xnvl72"));

    @TempDir
    private Path home;

    private String ssctl(String line) {
        return new InProcessSsctl(
                        home,
                        Map.of("SSCTL_SERVER", CLUSTER.layout().endpoint(0).toString()))
                .succeed(line);
    }

    /** Returns the domains of a service's replicas, once so many run. */
    private static List<JobDomain> running(String service, int replicas) {
        return await().atMost(SOON)
                .until(
                        () -> CLUSTER.api().jobs().stream()
                                .filter(job -> job.getReplicaOf().getService().equals(service)
                                        && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)
                                .map(Job::getName)
                                .flatMap(name -> domains(name).stream())
                                .toList(),
                        domains -> domains.size() == replicas);
    }

    /** Returns the domains in which the job holds a channel. */
    private static List<JobDomain> domains(String job) {
        GetJobRequest request =
                GetJobRequest.newBuilder().setJob(job).setIncludePlacement(true).build();
        return CLUSTER
                .api()
                .client()
                .call(JobsGrpc.getGetJobMethod(), request, SOON)
                .getPlacement()
                .getDomainsList()
                .stream()
                .filter(domain -> domain.getImexChannel() != 0)
                .toList();
    }

    private static JobDomain started(String job) {
        return await().atMost(SOON)
                .until(() -> domains(job), domains -> !domains.isEmpty())
                .get(0);
    }

    @AfterEach
    void deleteServices() {
        ssctl("delete service prefill");
        ssctl("delete service decode");
    }

    @Test
    void theServicesScaleApartInOneDomainAndOnOneChannel() {
        ssctl("apply -f " + Examples.file("prefill-decode.yaml"));
        JobDomain shared = running("prefill", 2).get(0);
        assertThat(running("decode", 3)).containsOnly(shared);

        ssctl("service scale decode --replicas 9");
        ssctl("service scale prefill --replicas 1");
        assertThat(running("decode", 9)).containsOnly(shared);
        assertThat(running("prefill", 1)).containsOnly(shared);

        ssctl("job run --name client --gpus 1 --imex-channel kv-cache -- ./ask");
        assertThat(started("client")).isEqualTo(shared);
        assertThat(ssctl("get job client"))
                .containsPattern("IMEX channel: +kv-cache \\(" + shared.getImexChannel() + "\\)");

        ssctl("job run --name unrelated --count 2 --gpus 4 -- ./train");
        assertThat(started("unrelated").getPath()).isEqualTo(shared.getPath());
        assertThat(started("unrelated").getImexChannel()).isNotEqualTo(shared.getImexChannel());
    }
}
