package io.surestate.operator;

import static io.surestate.operator.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.UncordonNodeRequest;
import io.surestate.client.ClusterClient;
import io.surestate.operator.crd.ConfigKinds;
import io.surestate.operator.crd.SurestateCluster;
import io.surestate.operator.crd.SurestateJob;
import io.surestate.operator.crd.SurestateResource;
import io.surestate.operator.crd.SurestateSecret;
import io.surestate.operator.harness.Permissions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** One cluster goes through its life on a real control plane, under a load of writes of which none may get lost. */
@Tag("kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OperatorIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Site site = new Site();
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private ClusterClient admin;
    private WriteLoad load;

    @BeforeAll
    void oneResourceGivesAClusterThatRunsAJob() throws IOException {
        site.start();
        Instant applied = Instant.now();
        // All agents are on this machine, so they leave its cgroups alone.
        site.apply("SurestateCluster", "main", """
                {version: %s, server: {podTemplate: {spec: {nodeSelector: {role: system}}}},
                 agent: {nodeSelector: {accelerator: gpu}, topology: [{level: rack, nodeLabel: rack}],
                         config: {labels: {price: "$(PATH) $$"}, drivers: {controlGroups: "OFF", isolateJobs: false}}}}""".formatted(Site.hasPreviousRelease() ? Site.PREVIOUS : Site.CURRENT));
        site.apply("SurestateJob", "hello", "{clusterName: main, command: [echo, hello]}");
        site.awaitReason(SurestateJob.class, "hello", "Complete", "Succeeded");
        System.out.println(
                "From the resource to the end of its first job: " + Duration.between(applied, Instant.now()));
        site.awaitReason("Ready", "Reconciled");
        site.awaitReason("AgentsReady", "Reconciled");
        admin = site.admin("main");
        load = new WriteLoad(admin);
    }

    @AfterEach
    void noAcknowledgedWriteIsLost() {
        site.kubelet.killAt(line -> false);
        steps.clear();
        int before = load.count();
        eventually().until(() -> load.count() > before);
        assertThat(load.lost()).isEmpty();
    }

    @AfterAll
    void stop() {
        if (load != null) {
            load.close();
        }
        site.close();
    }

    @Test
    @Order(1)
    void agentsRunOnTheSelectedNodesWithTheirTopologyAndTheUsersText() {
        assertThat(admin.call(NodesGrpc.getListNodesMethod(), ListNodesRequest.getDefaultInstance(), TIMEOUT)
                        .getNodesList())
                .extracting(Node::getName)
                .containsExactly("gpu-1", "gpu-2");
        assertThat(node("gpu-2").getSpec().toString()).contains("\"r2\"", "\"$(PATH) $$\"");
        assertThat(status().getInsecure()).isFalse();
        assertThat(voters()).hasSize(3);
    }

    @Test
    @Order(2)
    void upgradesTheLeaderLastAndThenTheLevelThoughTheOperatorIsKilledAtEachStep() {
        assumeTrue(
                Site.hasPreviousRelease(),
                "skipped: " + Site.PREVIOUS + " is not built (expected: .ci/long safety first)");
        site.apply("SurestateJob", "long", "{clusterName: main, command: [sleep, '3000']}");
        eventually().until(() -> job("long").getTasks(0).getState() == TaskState.TASK_STATE_RUNNING);
        long pid = job("long").getTasks(0).getPid();
        List<Boolean> restartedLeader = new CopyOnWriteArrayList<>();
        site.kubelet.killAt(line -> {
            if (line.contains("action=RESTART")) {
                restartedLeader.add(
                        line.endsWith(site.cluster().status("leader").asText()));
            }
            return isStep(line);
        });

        site.change("{'version':'" + Site.CURRENT + "'}");

        site.awaitReason("Ready", "Reconciled");
        assertThat(restartedLeader).containsExactly(false, false, true);
        assertThat(steps).last().asString().contains("RAISE_FEATURE_LEVEL");
        assertThat(status().getMeta().getFeatureLevel()).isEqualTo(13);
        assertThat(node("gpu-1").getStatus().getAgentVersion()).isEqualTo(Site.CURRENT);
        assertThat(job("long").getTasks(0).getPid()).isEqualTo(pid);
        site.kubectl("delete surestatejob long");
        eventually().until(() -> job("long").getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_CANCELLED);
    }

    @Test
    @Order(3)
    void aWrongSpecIsAConditionAndRestartsNothing() {
        List<String> pods = serverPods();

        site.change("{'server':{'config':{'dataDir':'/other'}}}");
        assertThat(site.awaitReason("Degraded", "InvalidSpec")).contains("the operator sets this key");
        site.change("{'server':{'config':{'dataDir':null}},'version':'9.9.9'}");
        assertThat(site.awaitReason("Degraded", "UnknownVersion")).contains("upgrade the operator first");
        site.change("{'version':'" + Site.PREVIOUS + "'}");
        assertThat(site.awaitReason("Degraded", "DowngradeRefused")).contains("Set spec.version to " + Site.CURRENT);
        site.change("{'version':'" + Site.CURRENT + "','server':{'podTemplate':{'spec':{'nodeSelektor':{}}}}}");
        assertThat(site.awaitReason("Degraded", "ObjectRefused")).contains("nodeSelektor");
        site.change("{'server':{'podTemplate':{'spec':{'nodeSelektor':null}}}}");

        site.awaitReason("Ready", "Reconciled");
        assertThat(serverPods()).isEqualTo(pods);
    }

    @Test
    @Order(3)
    void theApiServerRefusesAMalformedCluster() {
        Map.of(
                        "image: 'surestate:0.3.0'", "without a scheme, tag or digest",
                        "storage: {size: 20GB}", "such as 20Gi",
                        "storage: {size: '0'}", "such as 20Gi",
                        "server: {podTemplate: {metadata: {annotations: [a]}}}", "must be of type object",
                        "agent: {nodeSelector: {}, podTemplate: {metadata: a}}", "must be of type object",
                        "replicas: 3", "unknown field")
                .forEach((field, message) -> assertThatThrownBy(() -> site.apply(
                                "SurestateCluster", "wrong", "{version: " + Site.CURRENT + ", " + field + "}"))
                        .hasMessageContaining(message));
    }

    @Test
    @Order(3)
    void aMalformedJobIsAConditionAndRunsOnceItIsCorrected() {
        site.apply("SurestateJob", "stray", "{clusterName: mian, command: [echo]}");
        assertThat(site.awaitReason(SurestateJob.class, "stray", "Synced", "ClusterNotFound"))
                .contains("mian");
        Map.of("timeLimit", "soon", "resources", "{memory: lots}").forEach((key, value) -> {
            site.apply("SurestateJob", "typo", "{clusterName: main, command: [echo], " + key + ": " + value + "}");
            assertThat(site.awaitReason(SurestateJob.class, "typo", "Synced", "InvalidSpec"))
                    .contains(key);
        });

        site.apply("SurestateJob", "typo", "{clusterName: main, command: [echo]}");

        site.awaitReason(SurestateJob.class, "typo", "Complete", "Succeeded");
        site.kubectl("delete surestatejob stray typo --timeout=3m");
    }

    @Test
    @Order(4)
    void aConfigurationThatStopsAServerStopsOnlyOneAndCanBeTakenBack() {
        List<String> pods = serverPods();

        site.change("{'server':{'config':{'electionTimout':'1s'}}}");
        eventually()
                .untilAsserted(() -> assertThat(site.awaitReason("Degraded", "ServerFailing"))
                        .contains("electionTimout"));
        site.change("{'server':{'config':null}}");

        site.awaitReason("Ready", "Reconciled");
        assertThat(serverPods()).filteredOn(pods::contains).hasSize(2);
    }

    @Test
    @Order(5)
    void replacesLostAndDeletedVolumesThoughTheOperatorIsKilledAtEachStep() {
        site.kubelet.killAt(this::isStep);

        site.kubelet.loseDisk(site.pod("main-server-0"), site.kubelet.volume(Site.NAMESPACE, "data-main-server-0"));
        awaitStep("action=ADD server=main-server-0");
        String leader = status().getLeaderId();
        steps.clear();
        site.kubectl("delete pvc data-" + leader + " --wait=false");
        awaitStep("action=ADD server=" + leader);

        assertThat(voters()).hasSize(3);
    }

    @Test
    @Order(6)
    void scalesToFiveAndBack() {
        site.change("{'servers':5}");
        site.awaitReason("Ready", "Reconciled");
        assertThat(voters()).hasSize(5);

        site.kubelet.killAt(this::isStep);
        site.change("{'servers':3}");
        // The operator restarts after each of six steps, which is too much for one wait on a busy machine.
        for (String server : List.of("main-server-4", "main-server-3")) {
            eventually().until(() -> !voters().contains(server));
        }
        site.awaitReason("Ready", "Reconciled");

        assertThat(voters()).containsExactlyInAnyOrder("main-server-0", "main-server-1", "main-server-2");
        assertThat(site.kubectl("get pvc -o name").lines()).hasSize(3);
    }

    @Test
    @Order(7)
    void kubectlDrainWaitsUntilTheJobsHaveLeft() {
        site.apply(
                "SurestateJob",
                "pinned",
                "{clusterName: main, groups: [{name: main, command: [sleep, '3000'], nodeSelector: [name=gpu-1]}]}");
        eventually().until(() -> job("pinned").getTasks(0).getState() == TaskState.TASK_STATE_RUNNING);

        admin.call(
                NodesGrpc.getCordonNodeMethod(),
                CordonNodeRequest.newBuilder().setName("gpu-1").setReason("fan").build(),
                TIMEOUT);
        assertThatThrownBy(() -> site.kubectl("drain gpu-1 --ignore-daemonsets --timeout=8s"))
                .hasMessageContaining("disruption budget");
        eventually().until(() -> node("gpu-1").getStatus().getCordon().getDrain());
        site.kubectl("delete surestatejob pinned");
        assertThat(site.kubectl("drain gpu-1 --ignore-daemonsets --timeout=3m")).contains("node/gpu-1 drained");

        eventually()
                .until(() -> closures("gpu-1")
                        .matches("cordoned by .*: fan\ndrained by .* for kubernetes: drained in Kubernetes"));

        site.kubectl("uncordon gpu-1");
        eventually().until(() -> closures("gpu-1").matches("cordoned by .*: fan"));
        admin.call(
                NodesGrpc.getUncordonNodeMethod(),
                UncordonNodeRequest.newBuilder().setName("gpu-1").build(),
                TIMEOUT);
        assertThat(node("gpu-1").getStatus().hasCordon()).isFalse();
        eventually().until(() -> closures("gpu-1").isEmpty());
    }

    @Test
    @Order(8)
    void aDrainInSurestateEvictsPodsAndOutlastsKubectlUncordon() {
        site.plane.apply("default", """
                {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
                 template: {metadata: {labels: {app: web}}, spec: {nodeSelector: {rack: r2}, containers: [{name: web, image: absent}]}}}}""");
        String onNode = "get pods -n default -o name --field-selector=spec.nodeName=gpu-2";
        eventually().until(() -> !site.plane.kubectl(onNode).isEmpty());

        admin.call(
                NodesGrpc.getCordonNodeMethod(),
                CordonNodeRequest.newBuilder()
                        .setName("gpu-2")
                        .setDrain(true)
                        .setReason("fan")
                        .build(),
                TIMEOUT);
        eventually().until(() -> site.plane.kubectl(onNode).isEmpty());
        site.plane.kubectl("delete deployment web");
        site.kubectl("uncordon gpu-2");
        eventually().until(() -> unschedulable("gpu-2"));
        assertThat(node("gpu-2").getStatus().getCordon().getReason()).isEqualTo("fan");

        admin.call(
                NodesGrpc.getUncordonNodeMethod(),
                UncordonNodeRequest.newBuilder().setName("gpu-2").setDrain(true).build(),
                TIMEOUT);
        eventually().until(() -> !unschedulable("gpu-2"));
    }

    @Test
    @Order(9)
    void aNodeThatIsNoLongerSelectedIsDrainedAndLosesItsAgent() {
        site.kubectl("label node gpu-2 accelerator-");

        eventually().until(() -> !site.kubectl("get daemonsets,secrets -o name").contains("gpu-2"));
        assertThat(node("gpu-2").getStatus().getCordon().getDrain()).isTrue();
    }

    @Test
    @Order(10)
    void mirrorsEveryResourceKind() {
        site.kubectl("create secret generic hub --from-literal=token=s3cret");
        site.apply("SurestateSecret", "hub", "{clusterName: main, secretName: hub}");
        assertThat(site.awaitReason(SurestateSecret.class, "hub", "Synced", "SecretMissing"))
                .contains("surestate.io/shared=true");
        site.kubectl("label secret hub surestate.io/shared=true");
        site.awaitReason(SurestateSecret.class, "hub", "Synced", "Synced");
        site.apply(
                "SurestateJob",
                "reader",
                "{clusterName: main, groups: [{name: main, command: [sh, -c, 'test $T = s3cret'], secrets: [{name: hub, key: token, env: T}]}]}");
        site.awaitReason(SurestateJob.class, "reader", "Complete", "Succeeded");

        site.apply("SurestateTenant", "vision", "{clusterName: main, weight: '1.5'}");
        assertThat(site.awaitReason(ConfigKinds.SurestateTenant.class, "vision", "Synced", "InvalidSpec"))
                .contains("weight");
        Map.of(
                        "Tenant",
                        "weight: 3",
                        "Reservation",
                        "nodes: [gpu-2], duration: 8h",
                        "Settings",
                        "holdDown: 2h",
                        "Token",
                        "role: VIEWER, expires: '"
                                + Instant.now()
                                        .plus(Duration.ofDays(1))
                                        .toString()
                                        .replaceAll("\\.\\d+", "") + "', sha256: " + "a".repeat(64),
                        "Attestation",
                        "tee: SGX, roots: \""
                                + site.secret("main-admin").get("ca.pem").replace("\n", "\\n") + "\", measurements: ["
                                + "ab".repeat(32) + "]",
                        "Budget",
                        "domain: {rack: r2}, limit: 100kW",
                        "FabricPool",
                        "type: STORAGE, capacity: 1Ti, domain: {rack: r2}",
                        "Pool",
                        "nodes: [gpu-2]",
                        "Region",
                        "local: true")
                .forEach((kind, fields) ->
                        site.apply("Surestate" + kind, "vision", "{clusterName: main, " + fields + "}"));
        site.apply("SurestateAccess", "vision", "{clusterName: main, jobVisibility: OWN}");
        site.apply("SurestateJobClass", "vision", "{clusterName: main, qos: true}");
        site.apply("SurestateUser", "vision", "{clusterName: main, disabled: true}");
        for (Class<?> kind : ConfigKinds.class.getClasses()) {
            site.awaitReason(kind.asSubclass(SurestateResource.class), "vision", "Synced", "Synced");
        }
        assertThat(site.get(ConfigKinds.SurestateTenant.class, "vision")
                        .status("object")
                        .path("weight")
                        .asInt())
                .isEqualTo(3);
        assertThat(status().getMeta().getSettings().getHoldDownMillis())
                .isEqualTo(Duration.ofHours(2).toMillis());

        site.kubectl("delete surestatetenant,surestatereservation,surestatebudget,surestatepool vision");
        var kinds = ListResourcesRequest.newBuilder()
                .addAllKinds(List.of("tenant", "reservation", "budget", "pool"))
                .build();
        assertThat(admin.call(ConfigurationGrpc.getListResourcesMethod(), kinds, TIMEOUT)
                        .getResourcesList())
                .isEmpty();
    }

    @Test
    @Order(11)
    void renewsCertificatesAndSurvivesTheLossOfSecrets() {
        List<String> pods = serverPods();
        site.change("{'certificateLifetime':'1m'}");
        site.awaitReason("Ready", "Reconciled");
        for (String secret : List.of("main-server", "main-agent-gpu-1")) {
            Map<String, String> before = site.secret(secret);
            eventually().until(() -> !site.secret(secret).equals(before));
        }
        site.change("{'certificateLifetime':'365d'}");
        site.awaitReason("Ready", "Reconciled");

        String copy =
                site.kubectl("get secret main-authority -o yaml").replaceAll("(?m)^  (uid|resourceVersion):.*$", "");
        site.kubectl("delete secret main-authority main-server");
        assertThat(site.awaitReason("Degraded", "SecretMissing")).contains("Restore it");
        site.plane.apply(Site.NAMESPACE, copy);

        site.awaitReason("Ready", "Reconciled");
        assertThat(site.secret("main-server"))
                .containsEntry("secrets.key", site.secret("main-authority").get("secrets.key"));
        assertThat(serverPods()).isEqualTo(pods);
    }

    @Test
    @Order(12)
    void aScheduledBackupStartsANewCluster() throws IOException {
        site.plane.apply(
                Site.NAMESPACE,
                "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}");
        site.change("{'backup':{'claimName':'backups','schedule':'*_*_*_*_*','keep':1}}".replace("_", "\\u0020"));
        eventually().until(() -> site.cluster().status("lastBackup").asText().endsWith("Z"));
        List<String> earlier = backups();
        site.kubectl("create job second --from=cronjob/main-backup");
        site.kubectl("wait --for=condition=Complete --timeout=3m job/second");
        site.kubectl("delete job second");
        site.change("{'backup':null}");
        eventually().until(() -> !site.kubectl("get cronjobs,pods -o name").contains("backup"));
        List<String> files = backups();
        assertThat(files).isNotEmpty().doesNotContainAnyElementsOf(earlier);

        site.apply(
                "SurestateCluster",
                "restored",
                "{version: " + Site.CURRENT + ", servers: 1, restoreFrom: {claimName: backups, file: " + files.get(0)
                        + "}}");

        site.awaitReason(SurestateCluster.class, "restored", "Ready", "Reconciled");
        var first = GetJobRequest.newBuilder().setJob("write-0").build();
        assertThat(site.admin("restored")
                        .call(JobsGrpc.getGetJobMethod(), first, TIMEOUT)
                        .getJob()
                        .getUid())
                .isEqualTo(job("write-0").getJob().getUid());
        site.kubectl("delete surestatecluster restored");
        eventually().until(() -> !site.kubectl("get pods -o name").contains("restored"));
        assertThat(site.kubectl("get pvc,secrets -o name")).contains("data-restored-server-0", "restored-authority");
    }

    @Test
    @Order(13)
    void usesEachPermissionAndNeedsNoOther() throws IOException {
        var rbac = site.plane.client().rbac();
        var rules = new ArrayList<>(rbac.roles()
                .inNamespace(Site.NAMESPACE)
                .withName("surestate-operator")
                .require()
                .getRules());
        rules.addAll(rbac.clusterRoles()
                .withName("surestate-operator-" + Site.NAMESPACE)
                .require()
                .getRules());

        Permissions permissions = Permissions.read(site.plane.auditLog(), "surestate-operator");

        assertThat(permissions.refused()).isEmpty();
        Set<String> unused = Permissions.granted(rules);
        unused.removeAll(permissions.used());
        assertThat(unused).as("the operator SDK checks for this one").containsExactly("update leases");
    }

    @Test
    @Order(14)
    void theClusterServesWhileTheApiServerIsAwayForAMinute() {
        List<String> pods = serverPods();
        int before = load.count();

        site.plane.killApiServer();
        eventually().until(() -> load.count() >= before + 120);
        site.plane.startApiServer();

        assertThat(site.awaitReason("ApiServerReachable", "Recovered")).contains("did not answer from");
        site.awaitReason("Ready", "Reconciled");
        assertThat(serverPods()).isEqualTo(pods);
    }

    private List<String> backups() throws IOException {
        try (Stream<Path> listed = Files.list(site.kubelet.volume(Site.NAMESPACE, "backups"))) {
            return listed.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".backup"))
                    .toList();
        }
    }

    private boolean isStep(String line) {
        return (line.contains("Step taken") || line.contains("Agent updated")) && steps.add(line);
    }

    private void awaitStep(String step) {
        eventually().untilAsserted(() -> assertThat(steps).anyMatch(line -> line.endsWith(step)));
        eventually().until(() -> voters().size() == 3);
        site.awaitReason("Ready", "Reconciled");
    }

    private String closures(String node) {
        return site.plane
                .client()
                .nodes()
                .withName(node)
                .require()
                .getMetadata()
                .getAnnotations()
                .getOrDefault("surestate.io/closures", "");
    }

    private boolean unschedulable(String node) {
        return Boolean.TRUE.equals(
                site.plane.client().nodes().withName(node).require().getSpec().getUnschedulable());
    }

    private List<String> serverPods() {
        return Stream.of(0, 1, 2)
                .map(ordinal -> site.pod("main-server-" + ordinal).getMetadata().getUid())
                .toList();
    }

    private List<String> voters() {
        return admin
                .call(ClusterGrpc.getListServersMethod(), ListServersRequest.getDefaultInstance(), TIMEOUT)
                .getServersList()
                .stream()
                .filter(server -> Set.of(ServerRole.SERVER_ROLE_LEADER, ServerRole.SERVER_ROLE_FOLLOWER)
                        .contains(server.getRole()))
                .map(Server::getId)
                .toList();
    }

    private GetStatusResponse status() {
        return admin.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance(), TIMEOUT);
    }

    private Node node(String name) {
        return admin.call(
                        NodesGrpc.getGetNodeMethod(),
                        GetNodeRequest.newBuilder().setName(name).build(),
                        TIMEOUT)
                .getNode();
    }

    private GetJobResponse job(String name) {
        return admin.call(
                JobsGrpc.getGetJobMethod(),
                GetJobRequest.newBuilder().setJob(name).build(),
                TIMEOUT);
    }
}
