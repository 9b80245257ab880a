package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.testbed.LogTail;
import io.surestate.bench.faults.testbed.Share;
import io.surestate.client.SurestateException;
import io.surestate.testkit.cluster.Api;
import java.util.Optional;
import java.util.function.Supplier;

/** Disks and shares that are full, fail or hang under a running process. */
final class DiskFaults {
    private DiskFaults() {}

    static Injection fillServerDisk(Scene scene) {
        LogTail log = scene.testbed().tail(scene.target());
        return fill(scene, () -> log.find("No space left on device").map(found -> "logged: " + found));
    }

    static Injection fillNodeDisk(Scene scene) {
        return fill(
                scene, () -> Optional.of("the node has the condition disk").filter(text -> hasDiskCondition(scene)));
    }

    private static boolean hasDiskCondition(Scene scene) {
        try (Api api = scene.testbed().impatientApi()) {
            return api.node(scene.target()).getNode().getStatus().getConditionsList().stream()
                    .anyMatch(condition -> condition.getName().equals("disk"));
        } catch (SurestateException unavailable) {
            return false;
        }
    }

    private static Injection fill(Scene scene, Supplier<Optional<String>> evidence) {
        return Injection.until(
                () -> {
                    scene.disk().fill();
                    return evidence.get();
                },
                () -> {
                    scene.disk().free();
                    scene.restart();
                });
    }

    static Injection fail(Scene scene) {
        LogTail log = scene.testbed().tail(scene.target());
        scene.disk().fail();
        return Injection.until(() -> log.find("Input/output error").map(found -> "logged: " + found), () -> {
            scene.supervisor().kill(scene.target());
            scene.disk().remount();
            scene.restart();
        });
    }

    static Injection hang(Scene scene) {
        ProcessHandle process = scene.process();
        scene.disk().hang();
        return Injection.until(
                () -> Optional.of("a thread waits for the disk")
                        .filter(text -> ProcessFaults.threadStates(process).contains("D")),
                scene.disk()::resume);
    }

    static Injection hangShare(Scene scene) {
        Share share = scene.testbed().share(scene.target());
        share.hang();
        return Injection.until(
                () -> Optional.of("a task waits for the share")
                        .filter(text -> scene.tasks().waitsForShare(scene.target())),
                share::resume);
    }
}
