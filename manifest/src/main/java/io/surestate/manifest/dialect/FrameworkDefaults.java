package io.surestate.manifest.dialect;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TaskGroup;

/** What {@code framework} sets, unless the job sets it itself. Every task gets the rank variables anyway. */
final class FrameworkDefaults {
    private static final String LABEL = "framework";

    private FrameworkDefaults() {}

    static void apply(String framework, JobSpec.Builder spec) {
        if (spec.getLabelsList().stream().noneMatch(label -> label.getKey().equals(LABEL))) {
            spec.addLabelsBuilder().setKey(LABEL).setValue(framework);
        }
        JobType type = switch (framework) {
            case "pytorch", "lightning", "jax", "tensorflow" -> JobType.JOB_TYPE_AI_TRAINING;
            case "mpi" -> JobType.JOB_TYPE_HPC;
            default -> JobType.JOB_TYPE_UNSPECIFIED;
        };
        if (spec.getType() == JobType.JOB_TYPE_UNSPECIFIED) {
            spec.setType(type);
        }
        for (TaskGroup.Builder group : spec.getGroupsBuilderList()) {
            if (type == JobType.JOB_TYPE_AI_TRAINING) {
                setDefault(group, "PYTHONUNBUFFERED", "1");
            }
            if (framework.equals("pytorch")
                    && spec.getGroupsCount() == 1
                    && !GroupSize.changesWhileRunning(group.build())) {
                torchrun(group);
            }
        }
    }

    /** One worker per GPU, on a free port. Its options default to PET_ variables: torch/distributed/argparse_util.py. */
    private static void torchrun(TaskGroup.Builder group) {
        long gpus = group.getResources().getDevicesList().stream()
                .filter(request -> request.getKind() == DeviceKind.DEVICE_KIND_GPU)
                .mapToLong(DeviceRequest::getCount)
                .sum();
        boolean units = group.getResources().getDevicesList().stream()
                .anyMatch(request -> request.getKind() == DeviceKind.DEVICE_KIND_GPU && request.getUnits() > 0);
        // The servers put in the number once the task has its GPUs.
        setDefault(group, "PET_NPROC_PER_NODE", units ? "gpu" : Long.toString(Math.max(1, gpus)));
        if (group.getCount() == 1) {
            setDefault(group, "PET_STANDALONE", "1");
        } else {
            // The agent then adds the task's rank and the master's address.
            setDefault(group, "PET_NNODES", Integer.toString(group.getCount()));
        }
    }

    private static void setDefault(TaskGroup.Builder group, String name, String value) {
        if (group.getEnvList().stream().noneMatch(variable -> variable.getName().equals(name))) {
            group.addEnvBuilder().setName(name).setValue(value);
        }
    }
}
