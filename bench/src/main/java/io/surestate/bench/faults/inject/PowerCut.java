package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.testbed.Disk;
import io.surestate.bench.faults.testbed.Shell;
import io.surestate.bench.faults.testbed.Testbed;
import io.surestate.bench.faults.testbed.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A host that loses power: it closes no connection, and its disk keeps only what was synced. The evidence is an unsynced
 * file of the campaign's that is gone, and the number of the process' own files that changed.
 */
final class PowerCut {
    private static final String CANARY = "unsynced";

    private final Scene scene;
    private final List<String> hosts;
    private final Map<Path, Long> before = new HashMap<>();

    private PowerCut(Scene scene, List<String> hosts) {
        this.scene = scene;
        this.hosts = hosts;
    }

    static Injection ofHost(Scene scene) {
        PowerCut cut = new PowerCut(scene, List.of(scene.target()));
        Optional<String> evidence = cut.cut();
        return Injection.until(() -> evidence, cut::restore);
    }

    /** Only this shows that writes are synced before they are acknowledged. The power returns at once. */
    static Injection ofAllServers(Scene scene) {
        PowerCut cut = new PowerCut(scene, Testbed.SERVERS);
        Optional<String> evidence = cut.cut();
        cut.restore();
        return () -> evidence;
    }

    private Optional<String> cut() {
        hosts.forEach(host ->
                ProcessFaults.signal("STOP", scene.supervisor().process(host).orElseThrow()));
        for (String host : hosts) {
            scene.firewall().dropBetween(host, scene.firewall().others(host), "");
        }
        hosts.forEach(this::loseUnsynced);
        boolean lost =
                hosts.stream().allMatch(host -> TextFiles.read(canary(host)).isEmpty());
        hosts.forEach(host -> Shell.run("rm", "-f", canary(host)));
        long changed = before.entrySet().stream()
                .filter(file -> checksum(file.getKey()) != file.getValue())
                .count();
        return Optional.of("unsynced data lost, also in " + changed + " of its own files")
                .filter(text -> lost);
    }

    private void loseUnsynced(String host) {
        Disk disk = scene.testbed().disk(host);
        // Killing flushes nothing, and the firewall keeps it from being noticed.
        scene.supervisor().kill(host);
        if (Testbed.NODES.contains(host)) {
            // The processes of a real node would not wait for its share.
            scene.testbed().share(host).resume();
            scene.testbed().killProcessesOn(host);
            scene.testbed().renewBootId(host);
        }
        TextFiles.below(disk.directory()).forEach(file -> before.put(file, checksum(file)));
        TextFiles.write(canary(host), CANARY);
        disk.fail();
        disk.remount();
    }

    private void restore() {
        scene.firewall().clear();
        hosts.forEach(scene.supervisor()::start);
    }

    private Path canary(String host) {
        return scene.testbed().disk(host).directory().resolve(CANARY);
    }

    /** -1 if the file is gone. */
    private static long checksum(Path file) {
        try {
            CRC32C checksum = new CRC32C();
            checksum.update(Files.readAllBytes(file));
            return checksum.getValue();
        } catch (IOException gone) {
            return -1;
        }
    }
}
