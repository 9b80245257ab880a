package io.surestate.agent.device;

import io.surestate.agent.core.NodeSnapshot;
import io.surestate.api.DeviceCondition;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.NodeSpec;
import io.surestate.manifest.hardware.DeviceMemory;
import io.surestate.manifest.hardware.DeviceReading;
import io.surestate.manifest.hardware.NodeRules;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the results of all device sources into the node's snapshot. {@link #refresh} blocks as long as the source and
 * runs concurrently for different sources; any thread may read the result.
 */
public final class DeviceWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceWatch.class);
    private static final String ORDINALS = "discovery/ordinals";

    private NodeSpec machine;
    private final DeviceDirectory directory;
    private final Map<String, DeviceInventory> inventories = new LinkedHashMap<>();
    private final Set<String> everFound = new HashSet<>();
    private final Set<String> polled = new HashSet<>();
    private final Map<String, Readiness> readiness;
    private final Conditions conditions = new Conditions();
    private Ordinals ordinals;
    private Map<String, String> faults = Map.of();
    private Map<Integer, String> leftoverMemory = Map.of();
    private UnaryOperator<NodeSpec> rating = UnaryOperator.identity();
    private UnaryOperator<NodeSpec> imexChannels = UnaryOperator.identity();
    private volatile NodeSnapshot snapshot;
    private volatile List<DeviceTelemetry> telemetry = List.of();
    private volatile Map<Integer, DeviceMemory> memory = Map.of();

    /**
     * @param machine what the node has without devices that need a source
     * @param sources in the order of their weight: where two say different things of the node, the first counts
     * @param directory of this watch's own
     * @param readiness by the name of a source
     */
    public DeviceWatch(NodeSpec machine, List<DeviceSource> sources, Path directory, Map<String, Readiness> readiness) {
        this.readiness = Map.copyOf(readiness);
        this.machine = machine;
        this.directory = new DeviceDirectory(directory);
        sources.forEach(source -> inventories.put(source.name(), remembered(source.name())));
        Optional<Ordinals> kept = this.directory.ordinals();
        if (kept.isEmpty()) {
            conditions.observed(ORDINALS, "the numbers of devices were lost with a damaged file and are given anew");
        }
        this.ordinals = kept.orElse(Ordinals.NONE);
        // After a boot, the stored devices are registered before their tool has answered.
        sources.forEach(source -> check(source.name(), new DeviceSource.Absent())
                .forEach((condition, reason) -> conditions.observed(condition.conditionName(), reason)));
        this.snapshot = compose();
    }

    /** A watch that does not check whether tasks could use the devices. */
    public DeviceWatch(NodeSpec machine, List<DeviceSource> sources, Path directory) {
        this(machine, sources, directory, Map.of());
    }

    /** Used until the source's first poll; devices that it no longer lists then are dropped. */
    private DeviceInventory remembered(String source) {
        return directory.found(source).map(DeviceInventory::remembered).orElse(DeviceInventory.NONE);
    }

    /** Polls one source and merges its result. */
    public void refresh(DeviceSource source) {
        synchronized (source) {
            poll(source);
        }
    }

    private void poll(DeviceSource source) {
        DeviceSource.Finding answer = query(source);
        List<Domain> domains = source.domains(known(source.name()).getDomainsList(), answer);
        DeviceSource.Finding finding = answer instanceof DeviceSource.Found found ? found.inDomains(domains) : answer;
        Map<DeviceCondition, String> problems = check(source.name(), finding);
        synchronized (this) {
            if (polled.add(source.name())) {
                problems.keySet().forEach(condition -> conditions.clear(condition.conditionName()));
            }
            problems.forEach((condition, reason) -> conditions.observed(condition.conditionName(), reason));
            conditions.observed("discovery/" + source.name(), taken(source.name(), finding, domains));
            DeviceWarnings.of(source.name(), inventory(source.name()).readings())
                    .forEach(conditions::observed);
            snapshot = compose();
            List<DeviceReading> readings = inventories.values().stream()
                    .flatMap(inventory -> inventory.readings().stream())
                    .sorted(Comparator.comparingInt(DeviceReading::ordinal))
                    .toList();
            telemetry = readings.stream().map(DeviceReading::telemetry).toList();
            Map<Integer, DeviceMemory> used = new HashMap<>();
            readings.forEach(reading -> reading.memory().ifPresent(of -> used.put(reading.ordinal(), of)));
            memory = Map.copyOf(used);
        }
    }

    /**
     * Sets a node condition that comes from another check.
     *
     * @param reason empty = healthy
     */
    public synchronized void setCondition(String name, String reason) {
        conditions.observed(name, reason);
        snapshot = compose();
    }

    /** Sets or clears a condition at once, for a caller that reports changes instead of polls. */
    public synchronized void replaceCondition(String name, String reason) {
        conditions.clear(name);
        setCondition(name, reason);
    }

    /** Sets all conditions whose names have this prefix, given the reason of each. */
    public synchronized void setConditions(String prefix, Map<String, String> reasons) {
        conditions.observedAll(prefix, reasons);
        snapshot = compose();
    }

    /**
     * Sets device faults found outside the sources, such as Xid errors.
     *
     * @param reasons by PCI address without the function, all that there are
     */
    public synchronized void setFaults(Map<String, String> reasons) {
        faults = Map.copyOf(reasons);
        snapshot = compose();
    }

    /** Sets all the devices that are withheld because a task has left their memory taken, each with its reason. */
    public synchronized void setLeftoverMemory(Map<Integer, String> reasons) {
        leftoverMemory = Map.copyOf(reasons);
        snapshot = compose();
    }

    /** Corrects what the node has apart from its devices. */
    public synchronized void changeMachine(UnaryOperator<NodeSpec> change) {
        machine = change.apply(machine);
        snapshot = compose();
    }

    /** Sets what adds the power limits to the node. */
    public synchronized void setRating(UnaryOperator<NodeSpec> rated) {
        rating = rated;
        snapshot = compose();
    }

    /** Sets what adds the number of IMEX channels to the node, so that it appears together with the NVLink domain. */
    public synchronized void setImexChannels(UnaryOperator<NodeSpec> offered) {
        imexChannels = offered;
        snapshot = compose();
    }

    /** Runs before the finding is published, so that a device is never offered without its conditions. */
    private Map<DeviceCondition, String> check(String source, DeviceSource.Finding finding) {
        NodeSpec devices = finding instanceof DeviceSource.Found found ? found.part() : known(source);
        return readiness.getOrDefault(source, (any, none) -> Map.of()).check(devices, finding);
    }

    private synchronized NodeSpec known(String source) {
        return inventory(source).part();
    }

    private static DeviceSource.Finding query(DeviceSource source) {
        try {
            return source.refresh();
        } catch (RuntimeException defect) {
            LOG.error("Device discovery failed: source={}", source.name(), defect);
            return new DeviceSource.Failed(source.name() + ": " + defect);
        }
    }

    /** Returns the problem; empty if none. */
    private String taken(String source, DeviceSource.Finding finding, List<Domain> domains) {
        DeviceInventory before = inventory(source);
        if (finding instanceof DeviceSource.Found found) {
            return taken(source, found);
        }
        if (finding instanceof DeviceSource.Failed failed) {
            DeviceInventory after = before.withFaults(failed.faults());
            if (!after.part().equals(before.part())) {
                directory.save(source, after.part());
            }
            inventories.put(source, after);
            return failed.reason();
        }
        boolean had = everFound.contains(source) && before.part().getDevicesCount() > 0;
        inventories.put(source, had ? before.withoutTelemetry() : DeviceInventory.inDomains(domains));
        return had ? source + ": the program is gone (expected: where it was)" : "";
    }

    private String taken(String source, DeviceSource.Found found) {
        DeviceInventory before = everFound.contains(source) ? inventory(source) : beforeRestart(source, found);
        try {
            DeviceInventory.Step step = before.after(source, found, ordinals, keysOfOthers(source));
            refuse(source, step.inventory());
            if (!step.ordinals().equals(ordinals)) {
                directory.save(step.ordinals());
                ordinals = step.ordinals();
            }
            if (!everFound.contains(source) || !step.inventory().part().equals(before.part())) {
                directory.save(source, step.inventory().part());
            }
            everFound.add(source);
            inventories.put(source, step.inventory());
            return found.trouble();
        } catch (IllegalArgumentException refused) {
            inventories.put(source, inventory(source).withoutTelemetry());
            return source + ": " + refused.getMessage();
        }
    }

    /** Stored devices identify those that are now unreadable, provided that their numbers are still valid. */
    private DeviceInventory beforeRestart(String source, DeviceSource.Found found) {
        DeviceInventory stored = inventory(source).stillListed(found.part());
        long numbered = ordinals.keysOf(stored.part().getDevicesList()).stream()
                .filter(key -> key.startsWith(source + "/"))
                .count();
        return numbered > 0 && numbered == stored.part().getDevicesCount() ? stored : DeviceInventory.NONE;
    }

    /** The merged node spec must still pass the servers' validation. */
    private void refuse(String source, DeviceInventory fresh) {
        Map<String, DeviceInventory> all = new LinkedHashMap<>(inventories);
        all.put(source, fresh);
        NodeRules.problem(composed(all.values()))
                .filter(problem -> NodeRules.problem(machine).isEmpty())
                .ifPresent(problem -> {
                    throw new IllegalArgumentException("with what others found, " + problem);
                });
    }

    private DeviceInventory inventory(String source) {
        return inventories.getOrDefault(source, DeviceInventory.NONE);
    }

    private Set<String> keysOfOthers(String source) {
        Set<String> keys = new HashSet<>();
        inventories.forEach((other, inventory) -> {
            if (!other.equals(source)) {
                keys.addAll(ordinals.keysOf(inventory.part().getDevicesList()));
            }
        });
        return keys;
    }

    private NodeSnapshot compose() {
        Map<Integer, String> reasons = new HashMap<>();
        inventories.values().forEach(inventory -> reasons.putAll(inventory.faults()));
        NodeSpec.Builder spec = composed(inventories.values()).toBuilder();
        for (Device.Builder device : spec.getDevicesBuilderList()) {
            Optional<String> fault =
                    Optional.ofNullable(faults.get(device.getPciAddress().replaceAll("\\.\\d$", "")));
            if (fault.isPresent()) {
                reasons.putIfAbsent(device.getOrdinal(), fault.get());
                device.setHealth(DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
            }
        }
        return new NodeSnapshot(imexChannels.apply(rating.apply(spec.build())), reasons, conditions.reported())
                .withLeftoverMemory(leftoverMemory);
    }

    private NodeSpec composed(Collection<DeviceInventory> all) {
        NodeSpec.Builder spec = machine.toBuilder();
        TreeMap<Integer, Device> devices = new TreeMap<>();
        for (DeviceInventory inventory : all) {
            NodeSpec part = inventory.part();
            part.getDevicesList().forEach(device -> devices.put(device.getOrdinal(), device));
            spec.addAllLinks(part.getLinksList());
            part.getDomainsList().stream()
                    .filter(domain -> spec.getDomainsList().stream()
                            .noneMatch(other -> other.getLevel().equals(domain.getLevel())))
                    .forEach(spec::addDomains);
            part.getLabelsList().stream()
                    .filter(label -> spec.getLabelsList().stream()
                            .noneMatch(other -> other.getKey().equals(label.getKey())))
                    .forEach(spec::addLabels);
            part.getCountablesList().stream()
                    .filter(consumable -> spec.getCountablesList().stream()
                            .noneMatch(other -> other.getName().equals(consumable.getName())))
                    .forEach(spec::addCountables);
        }
        NicCapabilities.addTo(
                spec,
                all.stream()
                        .flatMap(inventory -> inventory.part().getNicsList().stream())
                        .toList());
        return spec.addAllDevices(new ArrayList<>(devices.values())).build();
    }

    /** Returns whether this node has ever numbered a device. */
    public synchronized boolean hasOrdinals() {
        return !ordinals.slots().isEmpty();
    }

    /** What is known now. */
    public NodeSnapshot snapshot() {
        return snapshot;
    }

    /** Returns who uses the memory of each device whose tool tells that, by ordinal. */
    public Map<Integer, DeviceMemory> memory() {
        return memory;
    }

    /** The devices' latest telemetry, by ordinal. */
    public List<DeviceTelemetry> telemetry() {
        return telemetry;
    }
}
