package io.surestate.statemachine.ledger;

import io.surestate.api.DeviceCondition;
import io.surestate.api.ExpansionMemory;
import io.surestate.api.JobClasses;
import io.surestate.api.LabelSelector;
import io.surestate.api.NodePools;
import io.surestate.api.Words;
import io.surestate.api.node.AttachConditions;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Link;
import io.surestate.api.v1.NicShare;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.StorageShare;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.decision.StoredText;
import io.surestate.statemachine.state.ConsumableTable;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.Verdicts;
import io.surestate.statemachine.state.value.Accelerators;
import io.surestate.statemachine.state.value.Amounts;
import io.surestate.statemachine.state.value.Shares;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Validates that a well-formed claim matches its group's resource request exactly, in one of its alternatives. */
final class ClaimCheck {
    private final Conflicts conflicts;
    private final Accelerators accelerators;
    private final boolean grantsAllDevices;
    private final boolean checksAttestation;
    private final boolean checksPools;
    private final boolean checksAttachConditions;
    private final boolean checksExpansionMemory;
    private final boolean checksCapabilities;
    private final Predicate<DeviceCondition> heededConditions;
    private final long timeMillis;

    ClaimCheck(Conflicts conflicts, StateTransaction txn) {
        this.conflicts = conflicts;
        this.accelerators = txn.state().accelerators();
        this.grantsAllDevices = txn.hasLevel(FeatureLevels.ALL_DEVICES);
        this.checksAttestation = txn.hasLevel(FeatureLevels.ATTESTATION);
        this.checksAttachConditions = txn.hasLevel(FeatureLevels.ATTACH_CONDITIONS);
        this.checksPools = txn.hasLevel(FeatureLevels.NODE_POOLS);
        this.checksExpansionMemory = txn.hasLevel(FeatureLevels.EXPANSION_MEMORY);
        this.checksCapabilities = txn.hasLevel(FeatureLevels.DEVICE_CAPABILITIES);
        this.heededConditions =
                FeatureLevels.deviceConditions(txn.state().meta().getFeatureLevel());
        this.timeMillis = txn.timeMillis();
    }

    /** Also checks the group's node selector, exclusive use, need for attestation and for working devices. */
    boolean check(Placement placement, TaskGroup group, NodeEntry node) {
        boolean selected = LabelSelector.of(group.getNodeSelectorList())
                .matches(placement.getNode(), node.node().getSpec());
        Resources request = inEffect(group.getResources());
        if (group.getExclusive()) {
            request = request.toBuilder()
                    .setCpuMillicores(
                            Math.max(request.getCpuMillicores(), node.usage().capacityCoreMilli()))
                    .setMemoryBytes(
                            Math.max(request.getMemoryBytes(), node.usage().capacityMemoryBytes()))
                    .build();
        }
        return (selected
                        || conflicts.rejectClaim(
                                placement, "node", placement.getNode(), "one that matches the group's nodeSelector"))
                && (!checksPools
                        || NodePools.admits(group, node.node().getSpec().getPool())
                        || conflicts.rejectClaim(placement, "node", placement.getNode(), "one of the group's pools"))
                && (JobClasses.admits(group, node.node().getSpec())
                        || conflicts.rejectClaim(placement, "node", placement.getNode(), "one of the job's class"))
                && attested(placement, group, node)
                && devicesReady(placement, group, node)
                && (!checksAttachConditions || canAttach(placement, group, node))
                && check(placement, request, node, grantsAllDevices && group.getAllDevices());
    }

    /** A conflict of the node, not of the claim: a verdict may yet come. */
    private boolean attested(Placement placement, TaskGroup group, NodeEntry node) {
        if (!checksAttestation || !group.getTrusted() || Verdicts.isValid(node, timeMillis)) {
            return true;
        }
        conflicts.add(
                ConflictKind.CONFLICT_KIND_NODE,
                placement.getNode(),
                "attestation",
                "no valid verdict",
                "one, as the job is trusted");
        return false;
    }

    private boolean devicesReady(Placement placement, TaskGroup group, NodeEntry node) {
        return passes(
                placement, DeviceCondition.blocking(node.node().getStatus(), group, heededConditions), "its devices");
    }

    private boolean canAttach(Placement placement, TaskGroup group, NodeEntry node) {
        return passes(
                placement, AttachConditions.blocking(node.node().getStatus(), group.getResources()), "a fabric pool");
    }

    private boolean passes(Placement placement, Optional<NodeCondition> blocking, String needed) {
        blocking.ifPresent(condition -> conflicts.add(
                ConflictKind.CONFLICT_KIND_NODE,
                placement.getNode(),
                "condition",
                condition.getName(),
                "none under which the task cannot use " + needed));
        return blocking.isEmpty();
    }

    /** Adds conflicts; returns true if there are none. */
    boolean check(Placement placement, Resources request, NodeEntry node) {
        return check(placement, inEffect(request), node, false);
    }

    /** The request as the cluster's feature level reads it. */
    private Resources inEffect(Resources request) {
        Resources read = checksExpansionMemory ? ExpansionMemory.asClaimed(request) : request;
        if (checksCapabilities) {
            return read;
        }
        Resources.Builder without = read.toBuilder();
        without.getDevicesBuilderList().forEach(DeviceRequest.Builder::clearCapabilities);
        return without.build();
    }

    private boolean check(Placement placement, Resources request, NodeEntry node, boolean allDevices) {
        return cores(placement, request)
                && memory(placement, request)
                && named(placement, request)
                && (allDevices ? allDevices(placement, request, node) : devices(placement, request, node))
                && aligned(placement, request, node)
                && linked(placement, request, node);
    }

    private boolean cores(Placement placement, Resources request) {
        long whole = request.getCpuMillicores() / Amounts.WHOLE_MILLI;
        long fraction = request.getCpuMillicores() % Amounts.WHOLE_MILLI;
        List<Integer> parts = new ArrayList<>();
        for (CoreShare core : placement.getClaim().getCoresList()) {
            if (core.getMilli() != Amounts.WHOLE_MILLI) {
                parts.add(core.getMilli());
            }
        }
        long wholes = placement.getClaim().getCoresCount() - (long) parts.size();
        boolean amounts = wholes == whole && (fraction == 0 ? parts.isEmpty() : parts.equals(List.of((int) fraction)));
        return amounts
                || conflicts.rejectClaim(
                        placement,
                        "cores",
                        wholes + " whole and parts " + parts,
                        whole + " whole cores and one part of " + fraction + " thousandths");
    }

    private boolean memory(Placement placement, Resources request) {
        long claimed = placement.getClaim().getMemoryBytes();
        return claimed == request.getMemoryBytes()
                || conflicts.rejectClaim(
                        placement, "memory", Long.toString(claimed), request.getMemoryBytes() + " bytes");
    }

    private boolean named(Placement placement, Resources request) {
        Claim claim = placement.getClaim();
        long network = sum(claim.getNicsList(), NicShare::getBitsPerSecond);
        long storage = sum(claim.getStorageList(), StorageShare::getBytes);
        long wholes = request.getStorageBytes() == 0 ? 0 : 1;
        return (claim.getLinksCount() == 0
                        || conflicts.rejectClaim(placement, "links", claim.getLinksCount() + " shares", "none"))
                && (network == request.getNetworkBitsPerSecond()
                        || conflicts.rejectClaim(
                                placement, "network", network + " bit/s", request.getNetworkBitsPerSecond() + " bit/s"))
                && ((storage == request.getStorageBytes() && claim.getStorageCount() == wholes)
                        || conflicts.rejectClaim(
                                placement,
                                "storage",
                                storage + " bytes of " + claim.getStorageCount(),
                                request.getStorageBytes() + " bytes of " + wholes))
                && (ConsumableTable.all(claim).equals(request.getCountablesList())
                        || conflicts.rejectClaim(
                                placement,
                                "countables",
                                ConsumableTable.all(claim).size() + " claimed",
                                "exactly the " + request.getCountablesCount() + " that the task asks for"));
    }

    private static <T> long sum(List<T> shares, ToLongFunction<T> amount) {
        long sum = 0;
        for (T share : shares) {
            sum += amount.applyAsLong(share);
        }
        return sum;
    }

    private boolean devices(Placement placement, Resources request, NodeEntry node) {
        Claim claim = placement.getClaim();
        boolean served = accelerators.alternatives(request).stream()
                .anyMatch(variant -> DeviceMatch.exact(
                        variant.getDevicesList(),
                        claim.getDevicesList(),
                        node.node().getSpec()));
        return served
                || conflicts.rejectClaim(placement, "devices", claim.getDevicesCount() + " claimed", expected(request));
    }

    /** The claim has every usable device whole, and the requested ones are among them. */
    private boolean allDevices(Placement placement, Resources request, NodeEntry node) {
        Claim claim = placement.getClaim();
        Shares claimed = Amounts.of(claim).devices();
        Shares usable = node.usableDevices();
        boolean served =
                IntStream.range(0, usable.size()).allMatch(at -> claimed.milli(usable.idAt(at)) >= usable.milliAt(at))
                        && accelerators.alternatives(request).stream()
                                .anyMatch(variant -> DeviceMatch.among(
                                        variant.getDevicesList(),
                                        claim.getDevicesList(),
                                        node.node().getSpec()));
        return served
                || conflicts.rejectClaim(
                        placement,
                        "devices",
                        claim.getDevicesCount() + " claimed",
                        "all usable devices of the node, at least " + expected(request));
    }

    /** If NUMA alignment is requested, all resources of known locality are on one NUMA node. */
    private boolean aligned(Placement placement, Resources request, NodeEntry node) {
        if (!request.getNumaAligned()) {
            return true;
        }
        NodeSpec spec = node.node().getSpec();
        TreeSet<Integer> numaNodes = new TreeSet<>();
        for (CoreShare core : placement.getClaim().getCoresList()) {
            spec.getNumaList().stream()
                    .filter(numa -> numa.getCoreIdsList().contains(core.getCoreId()))
                    .forEach(numa -> numaNodes.add(numa.getId()));
        }
        for (DeviceShare share : placement.getClaim().getDevicesList()) {
            spec.getDevicesList().stream()
                    .filter(device -> device.getOrdinal() == share.getOrdinal() && device.getNumaNode() >= 0)
                    .forEach(device -> numaNodes.add(device.getNumaNode()));
        }
        return numaNodes.size() <= 1
                || conflicts.rejectClaim(
                        placement,
                        "NUMA",
                        conflicts.text(StoredText.NUMA_NODES) + numaNodes,
                        conflicts.text(StoredText.ONE_NUMA_NODE));
    }

    /** If link bandwidth is requested, every pair of devices has it. */
    private boolean linked(Placement placement, Resources request, NodeEntry node) {
        long least = request.getDeviceLinkBitsPerSecond();
        if (least == 0) {
            return true;
        }
        List<Integer> ordinals = placement.getClaim().getDevicesList().stream()
                .map(DeviceShare::getOrdinal)
                .toList();
        for (int one : ordinals) {
            for (int other : ordinals) {
                long joined = one < other ? joined(node.node().getSpec(), one, other) : least;
                if (joined < least) {
                    String pair = "devices " + one + " and " + other;
                    return conflicts.rejectClaim(placement, pair, "joined by " + joined + " bit/s", least + " bit/s");
                }
            }
        }
        return true;
    }

    private static long joined(NodeSpec spec, int one, int other) {
        return spec.getLinksList().stream()
                .filter(link -> Math.min(link.getFromOrdinal(), link.getToOrdinal()) == one
                        && Math.max(link.getFromOrdinal(), link.getToOrdinal()) == other)
                .mapToLong(Link::getBitsPerSecond)
                .sum();
    }

    private static String expected(Resources request) {
        List<String> wanted =
                request.getDevicesList().stream().map(ClaimCheck::expected).toList();
        return wanted.isEmpty() ? "none" : String.join(", ", wanted);
    }

    private static String expected(DeviceRequest request) {
        List<String> words = new ArrayList<>(List.of(
                (request.getUnits() == 0 ? request.getCount() : request.getUnits() + " units " + request.getPrecision())
                        + " of " + Words.kind(request.getKind())));
        words.add(request.getDeviceClass().isEmpty() ? "" : "class " + request.getDeviceClass());
        words.add(request.getVendor());
        words.add(request.getModel() + String.join("|", request.getModelsList()));
        words.add(request.getPartition());
        words.add(
                request.getCapabilitiesCount() == 0
                        ? ""
                        : "capable of " + String.join(", ", request.getCapabilitiesList()));
        words.add(request.getMemoryBytes() == 0 ? "" : "with at least " + request.getMemoryBytes() + " bytes");
        words.add(request.getShareMilli() == 0 ? "" : request.getShareMilli() + " thousandths each");
        words.removeIf(String::isEmpty);
        return String.join(" ", words);
    }
}
