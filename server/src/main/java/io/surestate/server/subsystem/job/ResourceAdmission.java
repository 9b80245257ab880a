package io.surestate.server.subsystem.job;

import io.surestate.api.Capabilities;
import io.surestate.api.CpuFrequency;
import io.surestate.api.Names;
import io.surestate.api.TaskSizes;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.BudgetLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Resources;
import io.surestate.server.api.Problems;
import java.util.Comparator;
import java.util.TreeSet;

/** Validates and normalizes a task's resource request. */
final class ResourceAdmission {
    private static final int WHOLE_DEVICE_MILLI = 1000;

    private ResourceAdmission() {}

    /** The normalized request: consumable resources sorted by name, whole devices without a share. */
    static Resources admit(String field, Resources request) {
        Problems.range(field + ".cpu (millicores)", request.getCpuMillicores(), 0, JobLimits.CPU_MILLICORES_MAX);
        Problems.range(field + ".memory (bytes)", request.getMemoryBytes(), 0, JobLimits.MEMORY_BYTES_MAX);
        Problems.range(
                field + ".network (bit/s)", request.getNetworkBitsPerSecond(), 0, LedgerLimits.CONSUMABLE_AMOUNT_MAX);
        Problems.range(
                field + ".deviceLink (bit/s)",
                request.getDeviceLinkBitsPerSecond(),
                0,
                LedgerLimits.CONSUMABLE_AMOUNT_MAX);
        Problems.range(field + ".storage (bytes)", request.getStorageBytes(), 0, LedgerLimits.CONSUMABLE_AMOUNT_MAX);
        Problems.range(
                field + ".expansionMemory (bytes)", request.getExpansionMemoryBytes(), 0, JobLimits.MEMORY_BYTES_MAX);
        Problems.range(field + ".pooledMemory (bytes)", request.getPooledMemoryBytes(), 0, JobLimits.MEMORY_BYTES_MAX);
        Problems.range(
                field + ".pooledStorage (bytes)",
                request.getPooledStorageBytes(),
                0,
                LedgerLimits.CONSUMABLE_AMOUNT_MAX);
        Problems.require(CpuFrequency.problem(field + ".cpuFrequency", request.getCpuFrequency()));
        long cap = request.getPower().getMaxWatts();
        Problems.range(field + ".power.max (watts)", cap, 0, BudgetLimits.PART_WATTS_MAX);
        Problems.range(
                field + ".power.min (watts)",
                request.getPower().getMinWatts(),
                0,
                cap == 0 ? BudgetLimits.PART_WATTS_MAX : cap);
        Problems.require(TaskSizes.autoProblem(field + ".auto", request.getAutoList()));
        Resources.Builder form =
                request.toBuilder().clearCountables().clearDevices().clearAuto();
        form.addAllAuto(TaskSizes.normalized(request.getAutoList()));
        consumables(field + ".countables", request);
        request.getCountablesList().stream()
                .sorted(Comparator.comparing(Countable::getName))
                .forEach(form::addCountables);
        long devices = 0;
        for (DeviceRequest device : request.getDevicesList()) {
            form.addDevices(device(field + ".devices", device));
            devices += device.getCount();
        }
        Problems.range(field + ".devices in all", devices, 0, JobLimits.DEVICES_PER_TASK_MAX);
        long byUnits = request.getDevicesList().stream()
                .filter(line -> line.getUnits() != 0)
                .count();
        Problems.range(field + ".devices with units", byUnits, 0, 1);
        return form.build();
    }

    private static void consumables(String field, Resources request) {
        Problems.range(field, request.getCountablesCount(), 0, LedgerLimits.ALTERNATIVES_MAX);
        TreeSet<String> seen = new TreeSet<>();
        for (Countable consumable : request.getCountablesList()) {
            Problems.require(Names.consumableProblem(field, consumable.getName()));
            Problems.range(
                    field + "." + consumable.getName(), consumable.getAmount(), 1, LedgerLimits.CONSUMABLE_AMOUNT_MAX);
            if (!seen.add(consumable.getName())) {
                throw Problems.invalid(Names.message(field, consumable.getName(), "each name once"));
            }
        }
    }

    private static DeviceRequest device(String field, DeviceRequest request) {
        if (request.getKind() == DeviceKind.UNRECOGNIZED || request.getKind() == DeviceKind.DEVICE_KIND_UNSPECIFIED) {
            throw Problems.invalid(field + ".kind: absent or unknown (expected: GPU, NPU, DPU, FPGA or QPU)");
        }
        amount(field, request);
        Problems.length(field + ".model", request.getModel(), ApiLimits.NAME_CHARS_MAX);
        Problems.length(field + ".vendor", request.getVendor(), ApiLimits.NAME_CHARS_MAX);
        Problems.length(field + ".partition", request.getPartition(), ApiLimits.NAME_CHARS_MAX);
        Problems.range(field + ".memory (bytes)", request.getMemoryBytes(), 0, JobLimits.MEMORY_BYTES_MAX);
        Problems.range(field + ".share (thousandths)", request.getShareMilli(), 0, WHOLE_DEVICE_MILLI);
        models(field + ".models", request);
        Problems.require(Capabilities.problem(field + ".capabilities", request.getCapabilitiesList()));
        return request.getShareMilli() == WHOLE_DEVICE_MILLI
                ? request.toBuilder().clearShareMilli().build()
                : request;
    }

    /** Devices by count, or by compute units. */
    private static void amount(String field, DeviceRequest request) {
        Problems.range(field + ".units", request.getUnits(), 0, LedgerLimits.CONSUMABLE_AMOUNT_MAX);
        if (!request.getDeviceClass().isEmpty()) {
            Problems.require(Names.labelProblem(field + ".class", request.getDeviceClass()));
            if (!request.getModel().isEmpty() || request.getModelsCount() > 0) {
                throw Problems.invalid(
                        Names.message(field + ".class", request.getDeviceClass(), "none beside a model"));
            }
        }
        if (request.getUnits() == 0) {
            Problems.range(field + ".count", request.getCount(), 1, JobLimits.DEVICES_PER_TASK_MAX);
            if (!request.getPrecision().isEmpty()) {
                throw Problems.invalid(
                        Names.message(field + ".precision", request.getPrecision(), "none, or units beside it"));
            }
            return;
        }
        Problems.require(Names.labelProblem(field + ".precision", request.getPrecision()));
        boolean whole = request.getCount() == 0
                && request.getShareMilli() == 0
                && request.getPartition().isEmpty();
        if (!whole) {
            throw Problems.invalid(field + ".units: " + request.getUnits()
                    + " beside count, share or partition (expected: units alone; they are met by whole devices)");
        }
    }

    private static void models(String field, DeviceRequest request) {
        Problems.range(field, request.getModelsCount(), 0, LedgerLimits.ALTERNATIVES_MAX);
        if (request.getModelsCount() > 0 && !request.getModel().isEmpty()) {
            throw Problems.invalid(field + ": beside model " + request.getModel() + " (expected: only one of the two)");
        }
        for (String model : request.getModelsList()) {
            Problems.length(field, model, ApiLimits.NAME_CHARS_MAX);
            if (model.isEmpty()) {
                throw Problems.invalid(field + ": an empty one (expected: model names as discovered)");
            }
        }
    }
}
