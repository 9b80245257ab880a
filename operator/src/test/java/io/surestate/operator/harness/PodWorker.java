package io.surestate.operator.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/** Starts, probes, restarts and stops one pod, and reports its status. */
final class PodWorker {
    private static final int SYNCS_PER_PROBE = 4;

    private final TestKubelet kubelet;
    private final Pod pod;
    private final Container container;
    private final PodNetwork.Attachment network;
    private ProcessBuilder command;
    private Process process;
    private volatile String lastLine = "";
    private String reported = "";
    private boolean ready;
    private boolean crashing;
    private boolean closed;
    private int syncs;

    PodWorker(TestKubelet kubelet, Pod pod) {
        this.kubelet = kubelet;
        this.pod = pod;
        container = pod.getSpec().getContainers().get(0);
        network = kubelet.network.attach();
        if (pod.getSpec().getSubdomain() != null) {
            kubelet.network.publish(
                    pod.getSpec().getHostname() + "." + pod.getSpec().getSubdomain() + "."
                            + pod.getMetadata().getNamespace() + ".svc.cluster.local",
                    network.address());
        }
    }

    /** Takes the pod as the API server has it now; null if it is gone. */
    synchronized void sync(Pod present) {
        if (closed) {
            return;
        }
        if (present == null
                || !present.getMetadata().getUid().equals(pod.getMetadata().getUid())) {
            close();
        } else if (present.isMarkedForDeletion()) {
            terminate(present);
        } else if (!kubelet.images.containsKey(container.getImage())) {
            report(
                    "Pending",
                    Map.of(
                            "waiting",
                            Map.of("reason", "ErrImagePull", "message", container.getImage() + " not found")));
        } else if (kubelet.volumes.refresh(pod) || process != null) {
            run();
        }
    }

    synchronized void killAndEmpty(Path directory) {
        process.destroyForcibly().onExit().join();
        Commands.sh("find '" + directory + "' -mindepth 1 -delete");
    }

    synchronized void close() {
        closed = true;
        if (process != null) {
            process.destroyForcibly();
        }
        kubelet.network.detach(network);
    }

    private void terminate(Pod present) {
        if (process != null && process.isAlive()) {
            process.toHandle().destroy();
        } else {
            kubelet.plane.client().resource(present).withGracePeriod(0).delete();
            close();
        }
    }

    private void run() {
        if (process != null
                && !process.isAlive()
                && pod.getSpec().getRestartPolicy().equals("Never")) {
            ready = false;
            report(
                    process.exitValue() == 0 ? "Succeeded" : "Failed",
                    Map.of("terminated", Map.of("exitCode", process.exitValue())));
            return;
        }
        if (process == null || !process.isAlive()) {
            crashing = process != null && process.exitValue() < 128;
            ready = false;
            start();
        } else if (syncs++ % SYNCS_PER_PROBE == 0) {
            ready = container.getReadinessProbe() == null
                    || probe(container.getReadinessProbe().getHttpGet());
            crashing &= !ready;
        }
        report(
                "Running",
                crashing
                        ? Map.of("waiting", Map.of("reason", "CrashLoopBackOff", "message", ""))
                        : Map.of("running", Map.of()));
    }

    private void start() {
        if (command == null) {
            command = PodCommand.of(kubelet, pod, network);
        }
        try {
            Process started = command.start();
            process = started;
            Path logs = Files.createDirectories(kubelet.home.resolve("logs"));
            PrintWriter log = new PrintWriter(
                    Files.newBufferedWriter(
                            logs.resolve(pod.getMetadata().getName() + ".log"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.APPEND),
                    true);
            Thread reader = new Thread(() -> follow(started, log));
            reader.setDaemon(true);
            reader.start();
        } catch (IOException cannotRun) {
            throw new UncheckedIOException(cannotRun);
        }
    }

    private void follow(Process started, PrintWriter log) {
        try (log) {
            String last = started.inputReader(UTF_8).lines().reduce("", (earlier, line) -> {
                log.println(line);
                if (kubelet.fatalLine.test(line)) {
                    started.toHandle().destroyForcibly();
                }
                return line;
            });
            lastLine = last;
        } catch (UncheckedIOException killed) {
            lastLine = "";
        }
    }

    private boolean probe(HTTPGetAction get) {
        try {
            Commands.run(
                    "",
                    List.of(
                            "curl",
                            "-sfk",
                            "--noproxy",
                            "*",
                            "-m",
                            "2",
                            "https://" + network.address() + ":" + get.getPort().getIntVal() + get.getPath()));
            return true;
        } catch (IllegalStateException failed) {
            return false;
        }
    }

    private void report(String phase, Map<String, ?> state) {
        String summary = phase + ready + state + (crashing ? lastLine : "");
        if (summary.equals(reported)) {
            return;
        }
        Map<String, ?> status = Map.of(
                "phase", phase,
                "podIP", network.address(),
                "conditions",
                        List.of(Map.of(
                                "type",
                                "Ready",
                                "status",
                                ready ? "True" : "False",
                                "lastTransitionTime",
                                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString())),
                "containerStatuses",
                        List.of(Map.of(
                                "name",
                                container.getName(),
                                "image",
                                container.getImage(),
                                "ready",
                                ready,
                                "state",
                                state,
                                "lastState",
                                crashing
                                        ? Map.of("terminated", Map.of("exitCode", 1, "message", lastLine))
                                        : Map.of())));
        var client = kubelet.plane.client();
        client.resource(pod)
                .subresource("status")
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        client.getKubernetesSerialization()
                                .asJson(Map.of(
                                        "metadata",
                                        Map.of("uid", pod.getMetadata().getUid()),
                                        "status",
                                        status)));
        reported = summary;
    }
}
