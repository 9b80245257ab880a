package io.surestate.operator.harness;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The kubelet of all nodes: it runs each pod's command as a process, with the pod's account, volumes and address. */
public final class TestKubelet implements AutoCloseable {
    final ControlPlane plane;
    final PodNetwork network;
    final PodVolumes volumes;
    final Path home;

    /** By image, the directories that it has at each path. */
    final Map<String, Map<String, Path>> images;

    /** A process is killed when it prints a line that this accepts. */
    volatile Predicate<String> fatalLine = line -> false;

    private final SharedIndexInformer<Pod> pods;
    private final Map<String, PodWorker> workers = new ConcurrentHashMap<>();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(8);

    public TestKubelet(ControlPlane plane, PodNetwork network, Path home, Map<String, Map<String, Path>> images) {
        this.plane = plane;
        this.network = network;
        this.home = home;
        this.images = images;
        volumes = new PodVolumes(plane.client(), home);
        pods = plane.client().pods().inAnyNamespace().inform();
        repeat(this::admit);
        repeat(volumes::provision);
    }

    public void addNode(String name, String labels) {
        plane.apply("default", """
                {apiVersion: v1, kind: Node, metadata: {name: %s, labels: {kubernetes.io/hostname: %<s, %s}},
                 status: {allocatable: {cpu: "64", memory: 512Gi, pods: "100"}, conditions: [{type: Ready, status: "True"}]}}""".formatted(name, labels));
    }

    public void killAt(Predicate<String> line) {
        fatalLine = line;
    }

    /** The files of the volume that is bound to a claim. */
    public Path volume(String namespace, String claim) {
        return volumes.ofClaim(namespace, claim);
    }

    /** Ends a pod's process, and empties a directory before it starts again. */
    public void loseDisk(Pod pod, Path directory) {
        workers.get(pod.getMetadata().getUid()).killAndEmpty(directory);
    }

    private void admit() {
        for (Pod pod : pods.getStore().list()) {
            if (pod.getSpec().getNodeName() != null) {
                workers.computeIfAbsent(pod.getMetadata().getUid(), uid -> {
                    PodWorker worker = new PodWorker(this, pod);
                    repeat(() -> worker.sync(pods.getStore().get(pod)));
                    return worker;
                });
            }
        }
    }

    /** A failure, as while the API server is away, is tried again. */
    private void repeat(Runnable work) {
        threads.scheduleWithFixedDelay(
                () -> {
                    try {
                        work.run();
                    } catch (RuntimeException failed) {
                        System.err.println("kubelet: " + failed);
                    }
                },
                0,
                500,
                TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        workers.values().forEach(PodWorker::close);
        pods.close();
    }
}
