package io.surestate.statemachine.state.value;

import com.google.protobuf.MessageLite;
import io.surestate.api.GroupSize;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Mount;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.VendorVariant;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequestOutcome;
import java.util.List;

/**
 * Estimates the heap that entities take as objects, with their entries in the indexes. For admission only: no decision of apply depends
 * on it, so the figures may change without a feature level.
 */
public final class HeapSize {
    /** A task, or an allocation. */
    public static final int TASK_BYTES = 1_024;

    /** Objects and index entries of anything that has a key. */
    private static final int ENTRY_BYTES = 512;

    private static final int STRING_BYTES = 64;

    /** Small messages and short names take so many times their encoding. */
    private static final int OBJECT_FACTOR = 8;

    private static final char LATIN_1_MAX = 0xFF;

    /** A label is a message with two strings. */
    private static final int LABEL_BYTES = 128;

    private HeapSize() {}

    /** What a new job adds: itself, its tasks, and the allocations that they will get. */
    public static long ofSubmitted(Job job) {
        return of(job.getSpec()) + ofAllocations(GroupSize.places(job.getSpec())) * 2;
    }

    public static long ofAllocations(long count) {
        return count * TASK_BYTES;
    }

    /** Returns what these labels add to an allocation. */
    public static long ofLabels(List<Label> labels) {
        long bytes = 0;
        for (Label label : labels) {
            bytes += LABEL_BYTES + 2L * label.getSerializedSize();
        }
        return bytes;
    }

    /** Of a message without long texts, such as a node or a hold. */
    public static long ofEntity(MessageLite entity) {
        return ENTRY_BYTES + (long) OBJECT_FACTOR * entity.getSerializedSize();
    }

    public static long of(RequestOutcome kept) {
        Outcome outcome = kept.getOutcome();
        return outcome.hasJob() ? ENTRY_BYTES + of(outcome.getJob().getSpec()) : ofEntity(outcome);
    }

    /** A job without its tasks: as objects, or as encoded where that is more. */
    public static long of(Job job) {
        return Math.max(job.getSerializedSize(), of(job.getSpec()));
    }

    public static long of(JobSpec spec) {
        long bytes = ENTRY_BYTES + of(spec.getCheckpoint().getWhere());
        bytes += of(spec.getLabelsList()) + of(spec.getAnnotationsList());
        bytes += spec.hasArray() ? ofEntity(spec.getArray()) : 0;
        bytes += spec.hasDependencies() ? ofEntity(spec.getDependencies()) : 0;
        for (TaskGroup group : spec.getGroupsList()) {
            bytes += of(group);
        }
        return bytes;
    }

    private static long of(List<Label> labels) {
        long bytes = 0;
        for (Label label : labels) {
            bytes += of(label.getKey()) + of(label.getValue());
        }
        return bytes;
    }

    private static long of(TaskGroup group) {
        long bytes = ofEntity(group.getResources())
                + group.getImage().length()
                + group.getWorkingDir().length()
                + group.getSealed().getSerializedSize();
        for (String argument : group.getCommandList()) {
            bytes += of(argument);
        }
        for (String condition : group.getNodeSelectorList()) {
            bytes += OBJECT_FACTOR * of(condition);
        }
        for (EnvVar variable : group.getEnvList()) {
            bytes += of(variable.getName()) + of(variable.getValue());
        }
        for (VendorVariant variant : group.getVendorsList()) {
            bytes += ofEntity(variant);
        }
        for (Mount mount : group.getMountsList()) {
            bytes += of(mount.getSource()) + of(mount.getTarget());
        }
        return bytes;
    }

    /** One character beyond Latin-1 doubles the whole string. */
    private static long of(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > LATIN_1_MAX) {
                return STRING_BYTES + 2L * text.length();
            }
        }
        return STRING_BYTES + (long) text.length();
    }
}
