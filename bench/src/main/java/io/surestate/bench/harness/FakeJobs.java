package io.surestate.bench.harness;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Job;

/** Jobs for simulated nodes. */
public final class FakeJobs {
    private FakeJobs() {}

    /** Tasks of some GPUs each that end after {@code runMillis}. */
    public static Job.Builder job(String name, int tasks, int gpus, long limitMillis, long runMillis) {
        Job.Builder job = Job.newBuilder().setName(name);
        job.getSpecBuilder()
                .setTimeLimitMillis(limitMillis)
                .addGroupsBuilder()
                .setName("g")
                .setCount(tasks)
                .addCommand("true")
                .addEnv(EnvVar.newBuilder().setName("FAKE_RUN_MILLIS").setValue(Long.toString(runMillis)))
                .getResourcesBuilder()
                .addDevices(DeviceRequest.newBuilder()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setCount(gpus));
        return job;
    }
}
