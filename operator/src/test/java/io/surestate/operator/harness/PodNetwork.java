package io.surestate.operator.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;

/** A bridge, a network namespace with a new address for each pod, and a hosts file in place of the cluster's DNS. */
public final class PodNetwork implements AutoCloseable {
    static final String GATEWAY = "10.79.0.1";

    private static final String BRIDGE = "surestate-k8s";
    private static final String PREFIX = "sspod";

    private final Path hostsFile;
    private final Map<String, String> names = new TreeMap<>(Map.of("localhost", "127.0.0.1"));
    private int pods = 1;

    /** One pod's place in the network. */
    record Attachment(String namespace, String address) {}

    public PodNetwork(Path hostsFile) {
        this.hostsFile = hostsFile;
        close();
        Commands.sh("ip link add " + BRIDGE + " address 02:79:00:00:00:01 type bridge; ip address add " + GATEWAY
                + "/16 dev " + BRIDGE + "; ip link set " + BRIDGE + " up");
        publish("kubernetes", GATEWAY);
    }

    synchronized Attachment attach() {
        pods++;
        Attachment pod = new Attachment(PREFIX + pods, "10.79." + pods / 250 + "." + (pods % 250 + 2));
        Commands.sh("""
                ip netns add NS; ip link add NS type veth peer name eth0 netns NS; ip link set NS master BRIDGE up
                ip -n NS address add ADDRESS/16 dev eth0; ip -n NS link set eth0 up; ip -n NS link set lo up""".replace("NS", pod.namespace()).replace("BRIDGE", BRIDGE).replace("ADDRESS", pod.address()));
        return pod;
    }

    void detach(Attachment pod) {
        Commands.sh("ip link set " + pod.namespace() + " down || true");
    }

    /** In place and at a fixed length, because pods have the file mounted. */
    synchronized void publish(String name, String address) {
        names.put(name, address);
        StringBuilder text = new StringBuilder();
        names.forEach((host, at) -> text.append(at + " " + host + "\n"));
        try {
            Files.writeString(
                    hostsFile,
                    text + "\n".repeat(4096 - text.length()),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }

    Path hostsFile() {
        return hostsFile;
    }

    /** Kills what still runs in the pods' namespaces, such as tasks; also those of an earlier run. */
    @Override
    public void close() {
        Commands.sh("for ns in $(ip netns list | grep -o '^" + PREFIX
                + "[0-9]*'); do ip netns pids $ns | xargs -r kill -9 || true;"
                + " ip link delete $ns || true; ip netns delete $ns; done; ip link delete " + BRIDGE + " || true");
    }
}
