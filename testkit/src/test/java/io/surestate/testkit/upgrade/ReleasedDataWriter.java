package io.surestate.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.StateDigest;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes the data of {@link ReleasedDataTest} with the programs of the newest release:
 * {@code .ci/test ReleasedDataWriter -Dreleased.data}.
 */
@ExtendWith(ReleasedAddressLock.class)
class ReleasedDataWriter {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String AGENT = ReleasedData.AGENT;

    @TempDir
    private Path directory;

    private ClusterLayout layout;
    private String released;

    @Test
    @EnabledIfSystemProperty(named = "released.data", matches = ".*")
    void writesTheData() throws Exception {
        Release release = Release.newest();
        ReleasedData data = new ReleasedData(release, directory);
        layout = data.layout();
        released = release.classPath();
        Files.createDirectories(directory.resolve("expected"));
        ReleasedResourcesWriter resources = new ReleasedResourcesWriter(data, released);
        ReleasedWebhook webhook = new ReleasedWebhook(layout);
        try (webhook;
                ProcessCluster cluster = ProcessCluster.of(layout);
                Api api = Api.of(layout)) {
            cluster.useClassPath("s1", released);
            resources.writeAsAdmin();
            cluster.restartServer(0);
            cluster.useClassPath(AGENT, released);
            cluster.useClassPath("fake", released);
            cluster.startAgent(AGENT, "0", "1Gi");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 1);
            ssctl("job", "run", "--name", "prints", "--", "echo", "hello");
            awaitPhase(api, "prints", JobPhase.JOB_PHASE_SUCCEEDED);
            runSteps(data);
            ssctl("job", "run", "--name", "runs", "--", "sleep", "3600");
            awaitPhase(api, "runs", JobPhase.JOB_PHASE_RUNNING);
            cluster.startFakeNodes("fake", "3x8");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 4);
            resources.write(api);
            fill(api);
            fillQueue(api);
            fillClasses(api);
            fillAccounting(api);
            fillDomainsAndReruns(api);
            fillLeasesAndMaintenance();
            ssctl("backup", data.backup().toString());
            await().atMost(SOON).until(this::hasSnapshot);
            run("later", 1, "FAKE_RUN_MILLIS=0");
            awaitPhase(api, "later", JobPhase.JOB_PHASE_SUCCEEDED);
            StateDigest digest = Digests.of(layout, 0, 0);
            for (String command : data.lists()) {
                Files.writeString(data.expected(command), ssctl((command + " -o json").split(" ", -1)));
            }
            for (String kind : data.kinds()) {
                String objects = ssctl("get", kind, "-o", "json");
                assertThat(objects).as("an object of every kind").contains('"' + kind + '"');
                Files.writeString(data.expected("get " + kind), objects);
            }
            Files.writeString(data.digest(), digest.getRevision() + " " + digest.getDigest());
            cluster.killServer(0);
            cluster.killNode(AGENT);
            cluster.killAgent("fake");
        }
        data.pack();
    }

    private boolean hasSnapshot() throws IOException {
        try (Stream<Path> snapshots = Files.list(directory.resolve("s1/raft/snapshots"))) {
            return snapshots.findAny().isPresent();
        }
    }

    /** Stores one thing of each kind. */
    private void fill(Api api) throws IOException {
        ssctl("units", "set", "FAKE-GPU", "--fp16", "989", "--class", "training");
        ssctl("consumables", "set", "licenses/ansys", "20");
        ssctl("rules", "set", "AI_TRAINING", "uplink=2");
        for (int job = 0; job < 40; job++) {
            run("done-" + job, 1, "FAKE_RUN_MILLIS=0");
        }
        awaitPhase(api, "done-39", JobPhase.JOB_PHASE_SUCCEEDED);
        run("failed", 1, "FAKE_RUN_MILLIS=0", "-e", "FAKE_EXIT_CODE=3");
        awaitPhase(api, "failed", JobPhase.JOB_PHASE_FAILED);
        run("gang", 2, "FAKE_RUN_MILLIS=86400000");
        awaitPhase(api, "gang", JobPhase.JOB_PHASE_RUNNING);
        run("waits", 3, "FAKE_RUN_MILLIS=0", "--tenant", "physics");
        Node node = api.nodes().getNodesList().get(0);
        ssctl("plan", "commit", "-f", plan("notebook", node));
        ssctl("plan", "hold", "-f", plan("held", node), "--ttl", "168h");
        ssctl("node", "cordon", node.getName(), "--reason", "fan noise");
    }

    /** Each task takes all devices of a simulated node. */
    private void run(String job, int count, String environment, String... more) throws IOException {
        List<String> command = new ArrayList<>(List.of("job", "run", "--name", job, "--gpus", "8", "--count"));
        command.addAll(List.of(Integer.toString(count), "-e", environment));
        command.addAll(List.of(more));
        command.addAll(List.of("--", "train"));
        ssctl(command.toArray(String[]::new));
    }

    private String plan(String name, Node node) throws IOException {
        String claim = "{node: %s, nodeEpoch: %d, claim: {memory: 4Gi}}"
                .formatted(node.getName(), node.getStatus().getEpoch());
        String gang = "{name: %s, placements: [%s]}".formatted(name, claim);
        return Files.writeString(directory.resolve(name + ".yaml"), "scheduler: mine\ngangs: [" + gang + "]\n")
                .toString();
    }

    /** Stores what a release with tenants has besides. */
    private void fillQueue(Api api) throws IOException {
        ssctl("tenant create research --weight 3 --guaranteed gpu=8".split(" ", -1));
        ssctl("tenant create vision --parent research --max gpu=48,cpu=512".split(" ", -1));
        ssctl("cluster queue --half-life 3d".split(" ", -1));
        String node = api.nodes().getNodesList().get(1).getName();
        ssctl("reservation", "create", "firmware", "--nodes", node, "--start", "2090-01-31T06:00", "--duration", "2h");
        run("sweep", 1, "FAKE_RUN_MILLIS=0", "--array", "1-3", "--hold");
        Path script =
                Files.writeString(directory.resolve("script.sh"), "#!/bin/sh\n#SBATCH -J script -t 5 --hold\ntrue\n");
        ssctl("slurm", "sbatch", "--export=NONE", "--chdir=/", script.toString());
    }

    /** The ended job keeps the records of a step that succeeded and of one that failed. */
    private void runSteps(ReleasedData data) throws IOException, InterruptedException {
        Files.createSymbolicLink(directory.resolve("release"), data.release().installation());
        Path script = Files.writeString(directory.resolve("steps.sh"), """
                #!/bin/sh
                #SBATCH --mem=512M --export=NONE
                export SSCTL_RESIDENT=0 PATH=$PWD/release/slurm:$PATH
                srun -J first true && ! srun false
                """);
        String number = ssctl("slurm", "sbatch", "--parsable", "--wait", script.toString())
                .strip();
        Files.writeString(data.jobWithSteps(), number);
        assertThat(ssctl("job", "get", number, "-o", "json")).contains("\"first\"");
    }

    /** Stores what a release with job classes has besides. */
    private void fillClasses(Api api) throws IOException {
        Path objects = Files.writeString(directory.resolve("classes.yaml"), """
                jobclass: {name: batch, default: true, defaultMemoryPerCpu: 256Mi, preemptedBy: [debug]}
                ---
                jobclass: {name: debug, nodes: ["fake-[00000-00002]"], maxTimeLimit: 30m, maxJob: {nodes: 2}, priority: 100}
                ---
                jobclass: {name: high, qos: true, allow: {tenants: [default]}, perUser: {devices: {gpu: 32}, submittedJobs: 20}}
                ---
                queuesettings: {halfLife: 3d, userFairShare: true, strictSlurm: true, limitExternalSchedulers: true}
                """);
        ssctl("apply", "-f", objects.toString());
        Path job = Files.writeString(directory.resolve("classed.yaml"), """
                name: classed
                class: debug
                qos: high
                timeLimit: 30m
                minTimeLimit: 10m
                savesState: {}
                stall: {timeout: 10m, pattern: "step [0-9]+"}
                dependencies: {after: [watched+30], afterOk: [gang], any: true, keepPending: true}
                command: train
                """);
        ssctl("job", "submit", "-f", job.toString());
        ssctl("job", "update", "sweep", "--max-running", "2");
        ssctl("job", "cancel", "sweep_2");
        run("again", 1, "FAKE_RUN_MILLIS=0", "--wait");
        ssctl("job", "requeue", "again", "--finished");
        awaitPhase(api, "again", JobPhase.JOB_PHASE_SUCCEEDED);
    }

    /** Stores what a release with sums of usage has besides. */
    private void fillAccounting(Api api) throws IOException {
        Path whole = Files.writeString(directory.resolve("whole.yaml"), "jobclass: {name: whole, exclusive: true}");
        ssctl("apply", "-f", whole.toString());
        ssctl("cluster history --details-first true".split(" ", -1));
        Path job = Files.writeString(directory.resolve("either.yaml"), """
                name: either
                class: whole,debug
                timeLimit: 30m
                held: true
                notify: [{url: "%s", events: [IDLE]}]
                command: train
                """.formatted(ReleasedWebhook.URL));
        ssctl("job", "submit", "-f", job.toString());
        run("bulk", 1, "FAKE_RUN_MILLIS=0", "--array", "1-40", "--hold");
        ssctl("slurm", "scancel", "bulk_2", "bulk_3", "bulk_5");
        await().atMost(SOON)
                .until(() ->
                        !api.status().getMeta().getHistoryMarks().getSummed().isEmpty());
    }

    /** Stores what a release with waits for domains and rollbacks has besides. */
    private void fillDomainsAndReruns(Api api) throws IOException {
        ssctl("cluster queue --domain-wait 20m --slurm-edition 2".split(" ", -1));
        Path near = Files.writeString(directory.resolve("near.yaml"), "jobclass: {name: near, domainWait: 5m}");
        ssctl("apply", "-f", near.toString());
        submitHeld("once", "class: near, timeLimit: 30m, noRequeue: true, ignoreCordons: true, command: train");
        submitHeld("elastic", """
                domainWait: 10m, maxDomains: 2, resizeTime: 3m, checkpoint: {interval: 1h, rollBackAfter: 2},
                retry: {maxAttempts: 5},
                groups: [{name: main, count: 3, minCount: 1, command: [train]}]""");
        Path resumed = Files.writeString(directory.resolve("resumed.yaml"), """
                {name: resumed, checkpoint: {interval: 1h}, env: {FAKE_RUN_MILLIS: "0"}, resources: {gpu: 8}, command: train}
                """);
        ssctl("job", "submit", "-f", resumed.toString());
        awaitPhase(api, "resumed", JobPhase.JOB_PHASE_SUCCEEDED);
        ssctl("job requeue resumed --finished --from-step 0".split(" ", -1));
        awaitPhase(api, "resumed", JobPhase.JOB_PHASE_SUCCEEDED);
        ssctl("node", "cordon", "fake-[00001-00002]", "--reason", "coolant");
        ssctl("node", "uncordon", "fake-[00001-00002]");
        ssctl("node", "cordon", api.nodes().getNodes(0).getName(), "--reason", "fan noise");
    }

    /** Stores what a release with leases and rolling maintenance has besides. */
    private void fillLeasesAndMaintenance() throws IOException {
        ssctl("cluster queue --max-domain-wait 1h --min-run-time 5m".split(" ", -1));
        String hold = new ObjectMapper()
                .readTree(ssctl("hold", "list", "-o", "json"))
                .findValue("id")
                .asText();
        ssctl("hold", "renew", hold, "--ttl", "168h");
        submitHeld("staged", """
                checkpoint: {interval: 1h, signal: SIGUSR1, beforeShrink: true},
                groups: [{name: main, count: 2, minCount: 1, keepFirstTask: true, command: [train],
                  dataSets: [{name: w, path: /w, version: v1}]}]""");
        submitHeld("sharing", "imexChannel: kv, resources: {gpu: 1}, command: serve");
        ssctl("maintenance", "start", "driver", "fake-00002", "--reason", "driver 590");
        ssctl("maintenance", "pause", "driver");
    }

    private void submitHeld(String name, String keys) throws IOException {
        Path job = Files.writeString(
                directory.resolve(name + ".yaml"), "{name: %s, held: true, %s}".formatted(name, keys));
        ssctl("job", "submit", "--allow-future", "-f", job.toString());
    }

    private String ssctl(String... arguments) throws IOException {
        return new ReleasedSsctl(released, directory, ReleasedData.adminEnvironment(layout)).run(arguments);
    }

    private static void awaitPhase(Api api, String job, JobPhase phase) {
        await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> api.job(job).getJob().getStatus().getPhase() == phase);
    }
}
