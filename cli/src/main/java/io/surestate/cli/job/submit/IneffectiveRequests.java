package io.surestate.cli.job.submit;

import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.List;

/** Finds requests that are valid, but that the rest of a job leaves without effect. Pure. */
final class IneffectiveRequests {
    private static final int CORE_MILLI = 1_000;

    private IneffectiveRequests() {}

    /** One warning for each kind of them. */
    static List<String> warnings(JobSpec spec) {
        List<String> warnings = new ArrayList<>();
        if (spec.getGroupsList().stream().anyMatch(IneffectiveRequests::limitsSharedCores)) {
            warnings.add("--cpu-freq (cpuFrequency) has no effect without whole cores, such as --cpu 1");
        }
        if (spec.getGroupsList().stream().anyMatch(group -> cannotLearnShare(spec, group))) {
            warnings.add("--auto-size share (auto: [share]) has no effect unless the job has one task with one device");
        }
        return warnings;
    }

    private static boolean limitsSharedCores(TaskGroup group) {
        Resources request = group.getResources();
        return !request.getCpuFrequency().isEmpty()
                && request.getCpuMillicores() < CORE_MILLI
                && !group.getExclusive()
                && !request.getAutoList().contains(AutoSize.AUTO_SIZE_CPU);
    }

    private static boolean cannotLearnShare(JobSpec spec, TaskGroup group) {
        Resources request = group.getResources();
        return request.getAutoList().contains(AutoSize.AUTO_SIZE_SHARE)
                && (spec.getGroupsCount() > 1
                        || group.getCount() > 1
                        || request.getDevicesCount() != 1
                        || request.getDevices(0).getCount() > 1);
    }
}
