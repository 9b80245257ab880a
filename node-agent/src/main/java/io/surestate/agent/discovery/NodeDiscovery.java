package io.surestate.agent.discovery;

import io.surestate.api.ExpansionMemory;
import io.surestate.api.Names;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/** Builds the node spec from the machine's cores, NUMA nodes and other hardware, within the configured limits. */
public final class NodeDiscovery {
    private static final long RESERVE_BYTES_MIN = 512L << 20;
    private static final int RESERVE_PART = 20;

    private final Path sysfs;
    private final Path proc;
    private final Offer offer;

    /**
     * The allocatable part of the machine, and its topology domains.
     *
     * @param cores empty = all that are online and allowed
     * @param memoryBytes empty = all but a reserve of a twentieth, at least 512 MiB
     */
    public record Offer(
            NavigableSet<Integer> cores, OptionalLong memoryBytes, Map<String, String> labels, List<Domain> domains) {}

    public NodeDiscovery(Path sysfs, Path proc, Offer offer) {
        this.sysfs = sysfs;
        this.proc = proc;
        this.offer = offer;
    }

    /**
     * The node's description.
     *
     * @throws IllegalArgumentException if the configuration offers what is not there
     */
    public NodeSpec discover(Machine machine) {
        return discover(machine, MemoryLayout.read(sysfs, machine.memoryBytes()));
    }

    /** As above, with the memory that is the machine's own. */
    public NodeSpec discover(Machine machine, MemoryLayout layout) {
        MemoryLayout own = layout.without(new GpuMemoryNodes(proc, sysfs).all());
        NavigableSet<Integer> cores = offeredCores();
        long memory = offeredMemory(own.totalBytes());
        NodeSpec.Builder spec = NodeSpec.newBuilder()
                .setCpuModel(machine.cpuModel())
                .setSockets(machine.sockets())
                .setMemoryBytes(memory)
                .setOs(machine.os())
                .setHostname(machine.hostname())
                .addAllNics(machine.nics())
                .addAllStorage(machine.storage())
                .addAllDomains(offer.domains())
                .addAllPcieSwitches(PcieTree.read(sysfs))
                .addAllCaches(SysfsCaches.read(sysfs))
                .addAllNuma(numa(cores, memory, own));
        ExpansionMemory.offer(spec);
        TreeMap<String, String> labels = new TreeMap<>();
        machine.traits().forEach(trait -> labels.put(trait.getKey(), trait.getValue()));
        labels.putAll(offer.labels());
        labels.forEach(
                (key, value) -> spec.addLabels(Label.newBuilder().setKey(key).setValue(value)));
        return spec.build();
    }

    private NavigableSet<Integer> offeredCores() {
        NavigableSet<Integer> usable = CpuList.parse("online cores", text(sysfs.resolve("devices/system/cpu/online")));
        String allowed = allowedCores();
        if (!allowed.isEmpty()) {
            usable.retainAll(CpuList.parse("allowed cores", allowed));
        }
        if (offer.cores().isEmpty()) {
            return usable;
        }
        NavigableSet<Integer> missing = new TreeSet<>(offer.cores());
        missing.removeAll(usable);
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(Names.message(
                    "resources.cores",
                    CpuList.format(missing),
                    "cores that are online and allowed: " + CpuList.format(usable)));
        }
        return offer.cores();
    }

    private String allowedCores() {
        return text(proc.resolve("self/status"))
                .lines()
                .filter(line -> line.startsWith("Cpus_allowed_list:"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse("");
    }

    private long offeredMemory(long allBytes) {
        long reserve = Math.max(RESERVE_BYTES_MIN, allBytes / RESERVE_PART);
        long memory = offer.memoryBytes().orElse(Math.max(0, allBytes - reserve));
        if (memory > allBytes) {
            throw new IllegalArgumentException(Names.message(
                    "resources.memory", Long.toString(memory), "at most the machine's " + allBytes + " bytes of RAM"));
        }
        return memory;
    }

    private List<NumaNode> numa(NavigableSet<Integer> cores, long offeredBytes, MemoryLayout own) {
        List<NumaNode> found = new ArrayList<>();
        double share = own.totalBytes() == 0 ? 0 : (double) offeredBytes / own.totalBytes();
        for (Path directory : numaDirectories()) {
            int id = Integer.parseInt(directory.getFileName().toString().substring("node".length()));
            NavigableSet<Integer> here = CpuList.parse("cores of " + directory, text(directory.resolve("cpulist")));
            boolean memoryOnly = here.isEmpty() && own.of(id) > 0;
            here.retainAll(cores);
            if (memoryOnly || !here.isEmpty()) {
                found.add(NumaNode.newBuilder()
                        .setId(id)
                        .setSocket(memoryOnly ? -1 : socket(here.first()))
                        .addAllCoreIds(here)
                        .setMemoryBytes((long) (own.of(id) * share))
                        .build());
            }
        }
        found.sort(Comparator.comparingInt(NumaNode::getId));
        return found.stream().allMatch(numa -> numa.getCoreIdsCount() == 0)
                ? List.of(NumaNode.newBuilder()
                        .addAllCoreIds(cores)
                        .setMemoryBytes(offeredBytes)
                        .build())
                : found;
    }

    private List<Path> numaDirectories() {
        List<Path> directories = new ArrayList<>();
        Path root = sysfs.resolve("devices/system/node");
        if (!Files.isDirectory(root)) {
            return directories;
        }
        try (DirectoryStream<Path> found = Files.newDirectoryStream(root, "node[0-9]*")) {
            found.forEach(directories::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return directories;
    }

    private int socket(int core) {
        String id = text(sysfs.resolve("devices/system/cpu/cpu" + core + "/topology/physical_package_id"));
        return id.isBlank() ? 0 : Math.max(0, Integer.parseInt(id.strip()));
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
