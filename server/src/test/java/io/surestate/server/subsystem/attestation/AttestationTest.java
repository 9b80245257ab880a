package io.surestate.server.subsystem.attestation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.surestate.api.ReportData;
import io.surestate.api.limits.AttestationLimits;
import io.surestate.api.v1.AttestationChallenge;
import io.surestate.api.v1.AttestationEvidence;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.AttestationState;
import io.surestate.api.v1.AttestationVerdict;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.ResourceRef;
import io.surestate.api.v1.ServerMessage;
import io.surestate.api.v1.SnpTcb;
import io.surestate.api.v1.Tee;
import io.surestate.log.v1.AttestNode;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.ConfirmHold;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.HoldPlan;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.server.attestation.Appraisal;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.server.subsystem.node.session.AgentHub;
import io.surestate.server.subsystem.node.session.AgentLink;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.resource.ResourceKinds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The protocol, the ledger and the scheduler together. Evidence here is the bare report data; the formats have tests of their own. */
class AttestationTest {
    private static final long VALIDITY_SECONDS = 600;

    private final BatchCluster cluster = new BatchCluster();
    private final AgentHub hub = cluster.server.core().agents();
    private final Map<String, Agent> agents = new TreeMap<>();
    private final Queue<Runnable> worker = new ArrayDeque<>();
    private final AttestationController controller = new AttestationController(
            cluster.server.core().controllerContext(), hub, AttestationTest::appraise, worker::add, new Random(1));

    private static final class Agent implements AgentLink {
        final ByteString key;
        final List<AttestationChallenge> challenges = new ArrayList<>();
        DesiredState desired = DesiredState.getDefaultInstance();
        String measurement = "aa";
        boolean answers = true;
        int answered;

        Agent(String key) {
            this.key = ByteString.copyFromUtf8(key);
        }

        @Override
        public void send(ServerMessage message) {
            if (message.hasChallenge()) {
                challenges.add(message.getChallenge());
            }
            desired = message.hasDesired() ? message.getDesired() : desired;
        }

        @Override
        public ByteString keySha256() {
            return key;
        }

        @Override
        public void refuse(Refused reason) {
            answers = false;
        }

        AttestationEvidence.Builder evidence() {
            AttestationChallenge last = challenges.get(challenges.size() - 1);
            return AttestationEvidence.newBuilder()
                    .setNonce(last.getNonce())
                    .setReport(ByteString.copyFrom(ReportData.of(last)))
                    .addCollateral(measurement);
        }
    }

    private static Appraisal appraise(
            AttestationEvidence evidence, Collection<AttestationPolicy> policies, byte[] reportData, Instant now) {
        return policies.stream()
                .filter(policy -> policy.getMeasurementsList().contains(evidence.getCollateral(0))
                        && Arrays.equals(reportData, evidence.getReport().toByteArray()))
                .findFirst()
                .map(policy -> new Appraisal(
                        AttestationVerdict.newBuilder()
                                .setState(AttestationState.ATTESTATION_STATE_ATTESTED)
                                .setPolicy(policy.getName())
                                .build(),
                        Duration.ofSeconds(VALIDITY_SECONDS),
                        Optional.of(Instant.ofEpochSecond(7))))
                .orElse(Appraisal.refused("wrong"));
    }

    @BeforeEach
    void start() {
        hub.onEvidence(controller::received);
        policy("aa");
    }

    private void policy(String... measurements) {
        ConfigResource.Builder policy = ConfigResource.newBuilder()
                .setAttestation(AttestationPolicy.newBuilder().setName("p").addAllMeasurements(List.of(measurements)));
        assertThat(cluster.run(Envelope.newBuilder()
                                .setPutResources(PutResources.newBuilder().addResources(policy)))
                        .hasRejected())
                .isFalse();
    }

    private Agent connect(String node, String key) {
        Agent agent = new Agent(key);
        agents.put(node, agent);
        hub.hello(
                agent,
                LoneServer.hello(node, "i", 1).toBuilder().setAttests(true).build());
        cluster.server.settle();
        return agent;
    }

    private Agent attested(String node) {
        Agent agent = connect(node, "key of " + node);
        pass(1);
        assertThat(state(node)).isEqualTo("ATTESTED");
        return agent;
    }

    @Test
    void theExpiryOfANodesCollateralIsReportedWhileItIsConnected() {
        Agent agent = attested("a");
        Samples samples = new Samples();
        CollateralMetrics.sample(List.of(), controller.collateralExpiries(), samples);
        assertThat(samples.value(Metric.COLLATERAL_EXPIRY, "evidence", "a")).isEqualTo(7);
        assertThat(samples.series(Metric.CREDENTIAL_EXPIRY)).isEmpty();

        hub.closed(agent);
        pass(1);
        assertThat(controller.collateralExpiries()).isEmpty();
    }

    private void pass(long seconds) {
        for (long second = 0; second < seconds; second++) {
            agents.values().forEach(agent -> hub.heartbeat(agent, Heartbeat.getDefaultInstance()));
            cluster.advanceSeconds(1);
            controller.poll();
            for (Agent agent : agents.values()) {
                if (agent.answers && agent.answered < agent.challenges.size()) {
                    agent.answered = agent.challenges.size();
                    hub.evidence(agent, agent.evidence().build());
                }
            }
            verifyAll();
        }
    }

    private void verifyAll() {
        while (!worker.isEmpty()) {
            worker.remove().run();
        }
        cluster.stopsTasks(true);
    }

    private AttestationVerdict verdict(String node) {
        return cluster.server.node(node).getStatus().getAttestation();
    }

    private String state(String node) {
        return verdict(node).getState().name().replace("ATTESTATION_STATE_", "");
    }

    private Job submit(Consumer<JobSpec.Builder> more) {
        return cluster.submit("job", spec -> more.accept(spec.setTrusted(true)));
    }

    private String placed() {
        return cluster.phase("job").equals("RUNNING")
                ? cluster.tasks("job").get(0).getNode()
                : cluster.phase("job");
    }

    private Plan plan(Job job, String node) {
        Plan.Builder plan = Plan.newBuilder().setScheduler("other");
        plan.addGangsBuilder()
                .setJobUid(job.getUid())
                .setGeneration(job.getGeneration())
                .setAttempt(1)
                .addPlacementsBuilder()
                .setGroup("g")
                .setNode(node)
                .setNodeEpoch(cluster.server.node(node).getStatus().getEpoch())
                .getClaimBuilder()
                .addCoresBuilder()
                .setMilli(1_000);
        return plan.build();
    }

    @Test
    void aTrustedJobWaitsForAVerdictWhateverLabelsSay() {
        cluster.node(
                "a",
                4,
                spec -> spec.addLabelsBuilder().setKey("surestate.io/tee-tdx").setValue("guest"));
        Job job = submit(spec -> {});
        pass(2);
        assertThat(placed()).isEqualTo("PENDING");
        assertThat(cluster.server
                        .core()
                        .scheduling()
                        .reason(cluster.view(), job)
                        .orElseThrow())
                .contains("no suitable node has a valid attestation verdict");
        assertThat(new Feasibility(DefaultScheduler.probing())
                        .refusal(cluster.view().state(), job))
                .isEmpty();

        attested("b");
        pass(2);
        assertThat(placed()).isEqualTo("b");
        assertThat(cluster.server.node("a").getStatus().hasAttestation()).isFalse();
    }

    @Test
    void theLedgerRefusesOtherSchedulersPlansAndHolds() {
        cluster.node("a", 1);
        attested("b");
        Job job = submit(spec -> spec.setScheduler("other"));
        PlanConflict conflict = cluster.run(Envelope.newBuilder()
                        .setCommitPlan(CommitPlan.newBuilder().setPlan(plan(job, "a"))))
                .getPlan()
                .getConflicts(0);
        assertThat(conflict.getMessage()).contains("attestation", "no valid verdict");
        assertThat(conflict.getPermanent()).isFalse();

        Hold hold = cluster.run(Envelope.newBuilder()
                        .setHoldPlan(
                                HoldPlan.newBuilder().setPlan(plan(job, "b")).setTtlMillis(30_000)))
                .getPlan()
                .getHold();
        Envelope.Builder confirm =
                Envelope.newBuilder().setConfirmHold(ConfirmHold.newBuilder().setHold(hold.getId()));
        policy("aa", "bb");
        assertThat(cluster.run(confirm).getPlan().getConflicts(0).getMessage()).contains("attestation");
        pass(1);
        cluster.run(confirm);
        assertThat(placed()).isEqualTo("b");
    }

    @Test
    void theLedgerRefusesAVerdictThatExpiredBeforeTheLeaderWithdrewIt() {
        Agent agent = attested("a");
        Job job = submit(spec -> spec.setScheduler("other"));
        for (int second = 0; second < VALIDITY_SECONDS; second++) {
            hub.heartbeat(agent, Heartbeat.getDefaultInstance());
            cluster.advanceSeconds(1);
        }
        assertThat(state("a")).isEqualTo("ATTESTED");
        assertThat(cluster.run(Envelope.newBuilder()
                                .setCommitPlan(CommitPlan.newBuilder().setPlan(plan(job, "a"))))
                        .getPlan()
                        .getConflicts(0)
                        .getMessage())
                .contains("attestation");
    }

    @Test
    void aVerdictIsRenewedAtHalfItsTimeWithANewNonce() {
        Agent agent = attested("a");
        submit(spec -> {});
        pass(VALIDITY_SECONDS + 10);
        assertThat(agent.challenges)
                .hasSize(3)
                .doesNotHaveDuplicates()
                .allMatch(challenge -> challenge.getKeySha256().equals(agent.key));
        assertThat(state("a")).isEqualTo("ATTESTED");
        assertThat(cluster.job("job").getStatus().getAttempt()).isOne();
    }

    @Test
    void whenAVerdictExpiresOnlyTrustedTasksMove() {
        attested("a").answers = false;
        submit(spec -> spec.getGroupsBuilder(0).getResourcesBuilder().setCpuMillicores(500));
        cluster.submit(
                "plain", spec -> spec.getGroupsBuilder(0).getResourcesBuilder().setCpuMillicores(500));
        pass(1);
        attested("b");
        pass(VALIDITY_SECONDS - 5);
        assertThat(placed()).isEqualTo("a");
        pass(6);
        assertThat(state("a")).isEqualTo("REFUSED");
        assertThat(placed()).isEqualTo("b");
        assertThat(cluster.job("job").getStatus().getFailures()).isZero();
        assertThat(cluster.job("plain").getStatus().getAttempt()).isOne();
        cluster.assertConsistent();
    }

    @Test
    void aNewRegistrationSuspendsTheVerdictButTasksGoOn() {
        Agent old = attested("a");
        submit(spec -> {});
        pass(1);
        Agent next = connect("a", "new key");
        next.answers = false;
        pass(1);
        assertThat(state("a")).isEqualTo("SUSPENDED");

        // Neither the old answer, nor the right one on another stream.
        hub.evidence(next, old.evidence().build());
        hub.evidence(old, next.evidence().build());
        assertThat(worker).isEmpty();

        next.answers = true;
        pass(1);
        hub.evidence(next, next.evidence().build());
        assertThat(worker).as("a nonce is used once").isEmpty();
        assertThat(state("a")).isEqualTo("ATTESTED");
        assertThat(verdict("a").getKeySha256()).isEqualTo(HexFormat.of().formatHex(next.key.toByteArray()));
        assertThat(cluster.job("job").getStatus().getAttempt()).isOne();
    }

    @Test
    void replayedEvidenceStopsTrustedTasks() {
        Agent old = attested("a");
        submit(spec -> {});
        pass(1);
        Agent impostor = connect("a", "other key");
        impostor.answers = false;
        pass(1);
        hub.evidence(
                impostor,
                old.evidence().setNonce(impostor.evidence().getNonce()).build());
        verifyAll();
        assertThat(state("a")).isEqualTo("REFUSED");
        assertThat(placed()).isEqualTo("PENDING");
    }

    @Test
    void registeringAgainAndAgainDoesNotProlongASuspension() {
        attested("a");
        submit(spec -> {});
        pass(1);
        for (int minute = 0; minute < 5; minute++) {
            assertThat(placed()).isEqualTo("a");
            connect("a", "key").answers = false;
            pass(61);
        }
        assertThat(placed()).isEqualTo("PENDING");
    }

    @Test
    void aVerdictThatIsOvertakenByARegistrationOrAPolicyIsDropped() {
        for (Runnable change : List.<Runnable>of(() -> connect("a", "other key"), () -> policy("bb"))) {
            Agent agent = connect("a", "key");
            agent.answers = false;
            pass(1);
            hub.evidence(agent, agent.evidence().build());
            assertThat(worker).hasSize(1);
            change.run();
            verifyAll();
            assertThat(state("a")).isEqualTo("UNSPECIFIED");
        }
    }

    @Test
    void aTaskThatHasNotStartedIsWithheldFromASessionUntilItIsAttested() {
        attested("a");
        cluster.server.submit(LoneServer.job("job", 1, 1_000).toBuilder()
                .mergeSpec(JobSpec.newBuilder().setTrusted(true).build())
                .build());
        cluster.server.advance(1_000);
        Agent next = connect("a", "other key");
        assertThat(next.desired.getTasks(0).hasGroup()).isFalse();
        assertThat(next.desired.getTasks(0).getAllocation().getStateValue()).isZero();

        controller.poll();
        hub.evidence(next, next.evidence().build());
        worker.remove().run();
        cluster.server.advance(100);
        assertThat(next.desired.getTasks(0).getGroup().getCommandList()).containsExactly("true");
    }

    @Test
    void aChangedPolicyIsAppliedAtOnceAndStopsOnlyWhatItRefuses() {
        attested("a");
        submit(spec -> {});
        pass(1);
        policy("aa", "bb");
        assertThat(verdict("a").getReason()).isEqualTo("policy p changed");
        pass(1);
        assertThat(state("a")).isEqualTo("ATTESTED");
        assertThat(cluster.job("job").getStatus().getAttempt()).isOne();

        policy("bb");
        pass(1);
        assertThat(placed()).isEqualTo("PENDING");
        long revision = cluster.server.node("a").getRevision();
        pass(100);
        assertThat(cluster.server.node("a").getRevision())
                .as("the same refusal is logged once")
                .isEqualTo(revision);
    }

    @Test
    void deletingTheLastPolicyReleasesSparesAndStopsTasks() {
        Agent agent = attested("a");
        attested("b");
        Job job = submit(spec -> spec.getGroupsBuilder(0).setSpares(1));
        pass(1);
        assertThat(cluster.server.state().sparesOf(job.getUid())).hasSize(1);
        cluster.run(Envelope.newBuilder()
                .setDeleteResources(DeleteResources.newBuilder()
                        .addResources(
                                ResourceRef.newBuilder().setKind("attestation").setName("p"))));
        assertThat(state("a")).isEqualTo("SUSPENDED");
        pass(40);
        assertThat(verdict("a").getReason()).isEqualTo("there is no attestation policy");
        assertThat(placed()).isEqualTo("PENDING");
        assertThat(cluster.server.state().sparesOf(job.getUid())).isEmpty();
        assertThat(agent.challenges).hasSize(1);
        cluster.assertConsistent();
    }

    @Test
    void aSpareOnASuspendedNodeIsNotUsed() {
        attested("a");
        attested("b");
        submit(spec -> spec.getGroupsBuilder(0).setSpares(1));
        pass(1);
        String running = placed();
        connect(running.equals("a") ? "b" : "a", "key").answers = false;
        connect(running, "key").measurement = "bb";
        pass(1);
        assertThat(placed()).isEqualTo("PENDING");
        assertThat(cluster.view().history().events(cluster.job("job").getUid(), 0, 100))
                .noneMatch(event -> event.getKind() == JobEventKind.JOB_EVENT_KIND_SWAPPED);
    }

    @Test
    void aNominationDoesNotOutliveItsVerdict() {
        attested("a");
        cluster.submit("victim", spec -> {});
        pass(1);
        cluster.stopsTasks(false);
        cluster.cancel("victim");
        Plan.Builder plan = plan(submit(spec -> spec.setScheduler("other")), "a").toBuilder();
        plan.getGangsBuilder(0).setNominate(true);
        cluster.run(Envelope.newBuilder().setCommitPlan(CommitPlan.newBuilder().setPlan(plan)));
        assertThat(placed()).isEqualTo("NOMINATED");

        policy("bb");
        cluster.stopsTasks(true);
        assertThat(placed()).isEqualTo("PENDING");
    }

    @Test
    void aNodeWithoutEvidenceShowsWhy() {
        connect("plaintext", "");
        connect("silent", "key").answers = false;
        Agent failing = connect("failing", "key");
        failing.answers = false;
        pass(1);
        hub.evidence(
                failing,
                failing.evidence().setError("no\ndevice" + "x".repeat(9_000)).build());
        pass(61);
        assertThat(verdict("plaintext").getReason()).contains("no TLS certificate");
        assertThat(verdict("silent").getReason()).contains("did not answer");
        assertThat(verdict("failing").getReason()).contains("no device").hasSize(AttestationLimits.REASON_CHARS_MAX);
    }

    @Test
    void belowItsFeatureLevelNoVerdictIsStored() {
        BatchCluster old = new BatchCluster(FeatureLevels.ATTESTATION - 1).node("a", 1);
        AttestNode.Builder command = AttestNode.newBuilder()
                .setNode("a")
                .setEpoch(old.server.node("a").getStatus().getEpoch());
        assertThat(old.run(Envelope.newBuilder().setAttestNode(command))
                        .getRejected()
                        .getMessage())
                .contains("level");
    }

    @Test
    void aPolicyIsCheckedAndGetsItsDefaults() {
        AttestationPolicy.Builder sgx = AttestationPolicy.newBuilder()
                .setName("p")
                .setTee(Tee.TEE_SGX)
                .setRoots("pem")
                .addMeasurements("AB".repeat(32));
        AttestationPolicy admitted = ResourceKinds.ATTESTATION.admit(sgx.build());
        assertThat(admitted.getMeasurementsList()).containsExactly("ab".repeat(32));
        assertThat(admitted.getValidityMillis()).isEqualTo(3_600_000);
        Map.of(
                        "tee", sgx.clone().clearTee(),
                        "measurements: 0", sgx.clone().clearMeasurements(),
                        "measurements", sgx.clone().setTee(Tee.TEE_TDX),
                        "validity", sgx.clone().setValidityMillis(1),
                        "tcbStatuses", sgx.clone().addTcbStatuses("Revoked"),
                        "collateral", sgx.clone().addCollateral("x".repeat(300_000)),
                        "minTcb, maxVmpl", sgx.clone().setAllowMissingCrl(true),
                        "minTcb: absent", sgx.clone().setTee(Tee.TEE_SEV_SNP).setMeasurements(0, "ab".repeat(48)))
                .forEach((field, policy) -> assertThatThrownBy(() -> ResourceKinds.ATTESTATION.admit(policy.build()))
                        .hasMessageStartingWith(field));
        AttestationPolicy.Builder snp = sgx.clone()
                .setTee(Tee.TEE_SEV_SNP)
                .setMeasurements(0, "ab".repeat(48))
                .setMinTcb(SnpTcb.getDefaultInstance());
        Map.of(
                        "minLaunchTcb, requireAliasCheck", sgx.clone().setRequireAliasCheck(true),
                        "minLaunchTcb.snp",
                                snp.clone().setMinLaunchTcb(SnpTcb.newBuilder().setSnp(256)),
                        "launchMitigations: 64", snp.clone().addLaunchMitigations(64),
                        "currentMitigations: -1", snp.clone().addCurrentMitigations(-1))
                .forEach((field, policy) -> assertThatThrownBy(() -> ResourceKinds.ATTESTATION.admit(policy.build()))
                        .hasMessageStartingWith(field));
    }
}
