package io.surestate.sim.site;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.surestate.api.GroupSize;
import io.surestate.api.JobClasses;
import io.surestate.api.JobTypes;
import io.surestate.api.VendorVariants;
import io.surestate.api.field.DomainWaits;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.StatedRequest;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.learning.JobKind;
import io.surestate.statemachine.job.StatedRequests;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Keeps of a job of the ledger what admission and placement read, as its user stated it. Pure. */
public final class RecordedRequests {
    /** With one of these variables, a job of {@code sbatch} or the submit hook has stated the memory. */
    public static final List<String> MEMORY_VARIABLES =
            List.of("SLURM_MEM_PER_NODE", "SLURM_MEM_PER_CPU", "SLURM_MEM_PER_GPU");

    /** These fields are replayed as they are. A test makes sure that each new field is considered. */
    static final Set<String> OF_JOB = Set.of(
            "type",
            "priority",
            "retry",
            "topology",
            "pools",
            "min_time_limit_millis",
            "no_requeue",
            "domain_wait_millis",
            "max_domains",
            "ignore_cordons",
            "resize_time_millis");

    static final Set<String> OF_GROUP = Set.of(
            "name",
            "count",
            "min_count",
            "target_count",
            "spares",
            "resources",
            "topology",
            "node_selector",
            "exclusive",
            "all_devices",
            "device_sharing",
            "restart",
            "pools");

    private RecordedRequests() {}

    static RecordedJob.Request of(Job job) {
        JobSpec given = job.getSpec();
        long millicores = 0;
        long memory = 0;
        long devices = 0;
        for (TaskGroup group : given.getGroupsList()) {
            Resources share = group.getResources();
            int tasks = GroupSize.target(group);
            millicores += tasks * share.getCpuMillicores();
            memory += tasks * share.getMemoryBytes();
            devices += tasks
                    * share.getDevicesList().stream()
                            .mapToLong(DeviceRequest::getCount)
                            .sum();
        }
        return new RecordedJob.Request(
                given.getTimeLimitMillis(),
                given.getGroups(0).getCount(),
                millicores / 1e3,
                memory,
                devices,
                JobTypes.isService(job) || given.hasCheckpoint() || given.hasSavesState(),
                hasDefaultMemory(given),
                Optional.of(spec(job)));
    }

    private static JobSpec spec(Job job) {
        JobSpec given = JobFacts.toPlace(job);
        JobSpec.Builder spec = copy(given, OF_JOB, JobSpec.newBuilder());
        if (job.hasReplicaOf() && !DomainWaits.isStated(job.getSpec())) {
            // A replica prefers one domain, but has not asked to wait for one.
            spec.setDomainWaitMillis(0);
        }
        if (JobTypes.effective(given) != given.getType()) {
            spec.getClassificationBuilder().setType(JobTypes.effective(given));
        }
        for (TaskGroup group : given.getGroupsList()) {
            TaskGroup.Builder kept =
                    copy(JobClasses.asStated(group.toBuilder()).build(), OF_GROUP, spec.addGroupsBuilder());
            kept.addAllCommand(group.getCommandList().stream().limit(1).toList());
            // A replay has no fabric pools, so a job that asked for room in one would never start.
            kept.getResourcesBuilder()
                    .clearAuto()
                    .clearPooledMemoryBytes()
                    .clearPooledStorageBytes()
                    .clearSharedVolume();
            kept.addAllVendors(VendorVariants.namesOnly(group));
            if (given.getTrusted()) {
                kept.addNodeSelector(Site.ATTESTED_LABEL);
            }
        }
        // The queue predicts run times by kind. A summary has no arguments, so they count for nothing in an export
        // either.
        JobSpec named = spec.clone()
                .addAllLabels(given.getLabelsList())
                .addAllAnnotations(given.getAnnotationsList())
                .build();
        long kind = JobKind.of(Job.newBuilder().setSpec(named).build()).fingerprint();
        spec.addLabelsBuilder().setKey(JobKind.LABEL).setValue(Long.toHexString(kind));
        StatedRequest stated = StatedRequests.of(job);
        return spec.setJobClass(stated.getJobClass())
                .setQos(stated.getQos())
                .setTimeLimitMillis(stated.getTimeLimitMillis())
                .build();
    }

    private static <B extends Message.Builder> B copy(Message from, Set<String> fields, B to) {
        for (String name : fields) {
            FieldDescriptor field = from.getDescriptorForType().findFieldByName(name);
            if (field.isRepeated() || from.hasField(field)) {
                to.setField(field, from.getField(field));
            }
        }
        return to;
    }

    private static boolean hasDefaultMemory(JobSpec spec) {
        List<String> notes =
                spec.getAnnotationsList().stream().map(Label::getKey).toList();
        return notes.contains("slurm/ntasks")
                && notes.stream().noneMatch(key -> key.startsWith("slurm/mem"))
                && spec.getGroupsList().stream()
                        .noneMatch(group -> group.hasSizing()
                                || group.getEnvList().stream()
                                        .anyMatch(variable -> MEMORY_VARIABLES.contains(variable.getName())));
    }
}
