package io.surestate.command.output;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.TaskRef;
import io.surestate.manifest.dialect.EnumNames;

/** Formats allocation fields for display. */
public final class AllocationText {
    private static final int WHOLE = 1_000;

    private AllocationText() {}

    /**
     * Returns {@code job NAME/group/index} or {@code name NAME}.
     *
     * @param jobName is empty if it is not known, and the job's uid is shown then
     */
    public static String owner(Allocation allocation, String jobName) {
        if (!allocation.hasTask()) {
            return "name " + allocation.getName();
        }
        TaskRef task = allocation.getTask();
        return "job " + (jobName.isEmpty() ? task.getJobUid() : jobName) + "/" + task.getGroup() + "/"
                + task.getIndex();
    }

    /** Returns the ordinals of the allocation's devices, such as {@code 0,1,4:500m}, or an empty string if it has none. */
    public static String devices(Allocation allocation) {
        return String.join(
                ",",
                allocation.getClaim().getDevicesList().stream()
                        .map(share -> share.getMilli() == WHOLE
                                ? Integer.toString(share.getOrdinal())
                                : share.getOrdinal() + ":" + share.getMilli() + "m")
                        .toList());
    }

    public static String state(Allocation allocation) {
        return EnumNames.shortName(allocation.getState().getValueDescriptor());
    }
}
