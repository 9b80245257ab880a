package io.surestate.testkit.upgrade;

import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Tee;
import io.surestate.testkit.attestation.TestAuthority;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** This part of {@link ReleasedDataWriter} stores an object of each resource kind, and an upload. */
record ReleasedResourcesWriter(ReleasedData data, String classPath) {
    private static final Duration SOON = Duration.ofMinutes(2);

    /** Creates the cluster with authentication, stores the kinds that only an admin may change, and stops its server. */
    void writeAsAdmin() throws IOException {
        ClusterLayout layout = data.securedLayout();
        AttestationPolicy policy =
                new TestAuthority(Tee.TEE_SEV_SNP, Instant.now()).policy().build();
        try (ProcessCluster cluster = ProcessCluster.start(layout, classPath);
                Api api = Api.of(layout)) {
            await().atMost(SOON).ignoreExceptions().until(() -> api.status().getRevision() > 0);
            ReleasedSsctl admin = ssctl(layout);
            apply(admin, """
                    token: {name: prometheus, role: VIEWER, expires: "%s", sha256: "%s"}
                    ---
                    attestation:
                      name: snp
                      tee: SEV_SNP
                      measurements: ["%s"]
                      minTcb: {bootloader: 4, snp: 24, microcode: 219}
                      maxVmpl: 2
                      roots: |
                    %s  collateral:
                      - |
                    %s""".formatted(
                            Instant.now().plus(Duration.ofDays(3_600)).truncatedTo(ChronoUnit.DAYS),
                            "5e".repeat(32),
                            policy.getMeasurements(0),
                            policy.getRoots().indent(4),
                            policy.getCollateral(0).indent(4)));
            new ReleasedMembersWriter(data, classPath).write(layout);
            for (String kind : data.adminKinds()) {
                Files.writeString(data.expected("get " + kind), admin.run("get", kind, "-o", "json"));
            }
            cluster.stopServer(0);
        }
    }

    /** Stores the other kinds in the running cluster, and a held job that needs the secret, the pool and an upload. */
    void write(Api api) throws IOException {
        ReleasedSsctl ssctl = ssctl(data.layout());
        apply(ssctl, """
                settings: {lease: 1h, reserveAfter: 7m}
                ---
                pool: {name: real, nodes: [%s], price: "24.50"}
                ---
                budget: {name: hall-2, nodeSelector: [hall=2], limit: 100kW, reserved: 4kW}
                ---
                fabricpool: {name: nvme-0, type: STORAGE, capacity: 100Ti, domain: {rack: fake-rack-0}}
                """.formatted(ReleasedData.AGENT));
        apply(ssctl, "service: {name: chat, replicas: 0, template: {command: serve, ports: [http]}}");
        apply(ssctl, "historylimits: {maxAge: 36500d, maxSize: 8Gi}");
        ssctl.runWithInput(
                "{name: watched, held: true, stall: {timeout: 10m}, ports: [metrics], command: train}",
                "job submit -f -".split(" ", -1));
        ssctl.run(("job run --name " + ReleasedWebhook.JOB + " --notify " + ReleasedWebhook.URL
                        + " --gpus 8 -e FAKE_RUN_MILLIS=0 --wait -- train")
                .split(" ", -1));
        ssctl.runWithInput("a secret\n", "secret", "set", "word");
        Path upload = Files.createDirectory(data.directory().resolve("upload"));
        Files.writeString(upload.resolve("run.sh"), "echo \"$WORD and an upload\"\n");
        ssctl.run(("job run --name " + ReleasedData.UPLOAD_JOB
                        + " --hold --pool real --memory 64Mi --secret word --upload upload -- sh run.sh")
                .split(" ", -1));
        importJob(ssctl, api);
    }

    /** Only a job that a peer region sends makes an object of the kind {@code jobimport}. */
    private void importJob(ReleasedSsctl east, Api api) throws IOException {
        ClusterLayout peer = data.peerLayout();
        try (ProcessCluster cluster = ProcessCluster.start(peer, classPath);
                Api peerApi = Api.of(peer)) {
            await().atMost(SOON).ignoreExceptions().until(() -> peerApi.status().getRevision() > 0);
            String regions = """
                    region: {name: %s, local: true}
                    ---
                    region: {name: %s, addresses: ["%s"], tenants: {default: guests}, price: "1.2"}
                    """;
            ReleasedSsctl west = ssctl(peer);
            apply(east, regions.formatted("east", "west", peer.endpoint(0)));
            apply(west, regions.formatted("west", "east", data.layout().endpoint(0)));
            west.run("job run --name guest --regions east --gpus 8 -e FAKE_RUN_MILLIS=0 -- train".split(" ", -1));
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> api.job("guest.west").getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED);
            cluster.killServer(0);
        }
    }

    private ReleasedSsctl ssctl(ClusterLayout layout) {
        return new ReleasedSsctl(classPath, data.directory(), ReleasedData.adminEnvironment(layout));
    }

    private static void apply(ReleasedSsctl ssctl, String objects) throws IOException {
        ssctl.runWithInput(objects, "apply", "-f", "-");
    }
}
