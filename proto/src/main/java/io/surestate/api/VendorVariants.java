package io.surestate.api;

import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.VendorVariant;
import java.util.List;
import java.util.Optional;

/** Selects what a group with {@code vendors} runs on the GPUs of one of them. Pure. */
public final class VendorVariants {

    private VendorVariants() {}

    /** Returns the vendors that a group accepts, without their images and commands. */
    public static List<VendorVariant> namesOnly(TaskGroup group) {
        return group.getVendorsList().stream()
                .map(variant ->
                        VendorVariant.newBuilder().setName(variant.getName()).build())
                .toList();
    }

    /** Returns whether the group may run on this vendor's GPUs. */
    public static boolean accepts(TaskGroup group, String vendor) {
        return group.getVendorsCount() == 0 || find(group, vendor).isPresent();
    }

    public static Optional<VendorVariant> find(TaskGroup group, String vendor) {
        return group.getVendorsList().stream()
                .filter(variant -> variant.getName().equalsIgnoreCase(vendor))
                .findFirst();
    }

    /** Returns the group as it runs with this variant. */
    public static TaskGroup asGroup(TaskGroup group, VendorVariant variant) {
        TaskGroup.Builder chosen = group.toBuilder().clearVendors().clearEnv();
        if (!variant.getImage().isEmpty()) {
            chosen.setImage(variant.getImage());
        }
        if (variant.getCommandCount() > 0) {
            chosen.clearCommand().addAllCommand(variant.getCommandList());
        }
        group.getEnvList().stream()
                .filter(own -> variant.getEnvList().stream()
                        .noneMatch(other -> other.getName().equals(own.getName())))
                .forEach(chosen::addEnv);
        return chosen.addAllEnv(variant.getEnvList()).build();
    }
}
