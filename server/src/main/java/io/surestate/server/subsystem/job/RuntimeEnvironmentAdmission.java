package io.surestate.server.subsystem.job;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.GroupSize;
import io.surestate.api.ImageName;
import io.surestate.api.ImageReference;
import io.surestate.api.Names;
import io.surestate.api.Signals;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.DeviceSharing;
import io.surestate.api.v1.Mount;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TimeLimitSignal;
import io.surestate.server.api.Problems;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates a task's runtime environment: image, mounts, network and user. The agent enforces what its node allows. */
final class RuntimeEnvironmentAdmission {
    private static final Duration WARNING_DEFAULT = Duration.ofMinutes(1);
    private static final Duration WARNING_MAX = Duration.ofDays(7);
    private static final String IMAGE_FORM =
            "a reference such as nvcr.io/nvidia/pytorch:25.01-py3, with a repository in lower case; or an absolute path "
                    + "without .., of a directory or an image layout, as PATH, PATH:TAG or PATH@sha256:DIGEST";

    private RuntimeEnvironmentAdmission() {}

    private static void checkDeviceSharing(String field, TaskGroup requested) {
        DeviceSharing sharing = requested.getDeviceSharing();
        JobAdmission.known(field, sharing, DeviceSharing.UNRECOGNIZED);
        boolean all = sharing == DeviceSharing.DEVICE_SHARING_ALL;
        if (GroupSize.changesWhileRunning(requested) && (all || sharing == DeviceSharing.DEVICE_SHARING_PEER)) {
            throw Problems.invalid(Names.message(
                    field,
                    all ? "ALL" : "PEER",
                    "NONE in an elastic or independent group, whose tasks release their devices one by one"));
        }
        boolean partial = requested.getResources().getDevicesList().stream()
                .anyMatch(device -> device.getShareMilli() % 1000 != 0
                        || !device.getPartition().isEmpty());
        if (all && partial) {
            throw Problems.invalid(Names.message(field, "ALL", "NONE with fractions or partitions of devices"));
        }
    }

    /** Checks the signal that warns of the time limit, and fills in its defaults. */
    static TimeLimitSignal timeLimitSignal(TimeLimitSignal requested) {
        String name = Signals.number(requested.getSignal())
                .flatMap(Signals::name)
                .orElseThrow(() -> Problems.invalid(Names.message(
                        "timeLimitSignal.signal", requested.getSignal(), "a signal such as SIGUSR1 or SIGTERM")));
        Problems.duration("timeLimitSignal.before", requested.getBeforeMillis(), 0, WARNING_MAX.toMillis());
        return requested.toBuilder()
                .setSignal(name)
                .setBeforeMillis(
                        requested.getBeforeMillis() == 0 ? WARNING_DEFAULT.toMillis() : requested.getBeforeMillis())
                .build();
    }

    private static void checkOutputFile(String field, String pattern) {
        Problems.noNul(field, pattern);
        Problems.length(field, pattern, ApiLimits.REASON_CHARS_MAX);
    }

    private static void checkImageOptions(String at, TaskGroup requested) {
        if (requested.getImage().isEmpty()
                && (requested.getImageEntrypoint()
                        || requested.getImageWorkingDir()
                        || requested.getPreferImageEnv()
                        // The steps of an sbatch job name their images later.
                        || (requested.getImagePullSecretsCount() > 0 && !BatchSupervisor.runs(requested))
                        || requested.getInitContainersCount() > 0
                        || requested.getEmptyDirsCount() > 0)) {
            throw Problems.invalid(
                    Names.message(
                            at + ".image",
                            "",
                            "an image, with imageEntrypoint, imageWorkingDir, imagePullSecrets, preferImageEnv, initContainers or emptyDirs"));
        }
        Problems.range(at + ".imagePullSecrets", requested.getImagePullSecretsCount(), 0, JobLimits.PULL_SECRETS_MAX);
        requested
                .getImagePullSecretsList()
                .forEach(name -> Problems.require(Names.subdomainProblem(at + ".imagePullSecrets", name)));
        Problems.range(at + ".emptyDirs", requested.getEmptyDirsCount(), 0, JobLimits.MOUNTS_PER_GROUP_MAX);
        for (String path : requested.getEmptyDirsList()) {
            if (path.isEmpty()) {
                throw Problems.invalid(Names.message(at + ".emptyDirs", path, "an absolute path"));
            }
            JobAdmission.absolutePath(at + ".emptyDirs", path);
        }
    }

    /** Accepts an empty one. */
    static void checkImage(String field, String image) {
        if (!image.isEmpty()
                && ImageName.parse(image).isEmpty()
                && ImageReference.parse(image).isEmpty()) {
            throw Problems.invalid(Names.message(field, image, IMAGE_FORM));
        }
    }

    static void check(String at, TaskGroup requested) {
        JobAdmission.absolutePath(at + ".submitDir", requested.getSubmitDir());
        checkOutputFile(at + ".output", requested.getOutput());
        checkOutputFile(at + ".error", requested.getError());
        checkImageOptions(at, requested);
        checkImage(at + ".image", requested.getImage());
        JobAdmission.known(at + ".network", requested.getNetwork(), NetworkMode.UNRECOGNIZED);
        checkDeviceSharing(at + ".deviceSharing", requested);
        if (!requested.getUser().isEmpty()) {
            Problems.require(Names.accountProblem(at + ".user", requested.getUser()));
        }
        Problems.range(at + ".mounts", requested.getMountsCount(), 0, JobLimits.MOUNTS_PER_GROUP_MAX);
        if (requested.getMountsCount() > 0 && requested.getImage().isEmpty()) {
            throw Problems.invalid(
                    at + ".mounts: " + requested.getMountsCount() + " (expected: none without an image)");
        }
        Set<String> targets = new HashSet<>();
        for (Mount mount : requested.getMountsList()) {
            if (mount.getSource().isEmpty()) {
                throw Problems.invalid(Names.message(at + ".mounts.source", "", "an absolute path"));
            }
            JobAdmission.absolutePath(at + ".mounts.source", mount.getSource());
            JobAdmission.absolutePath(at + ".mounts.target", mount.getTarget());
            String target = mount.getTarget().isEmpty() ? mount.getSource() : mount.getTarget();
            if (!targets.add(target)) {
                throw Problems.invalid(Names.message(at + ".mounts.target", target, "each target once"));
            }
        }
    }

    /** Checks a path within a task's directory; empty becomes the directory itself. */
    static String taskPath(String path) {
        Problems.noNul("path", path);
        Problems.length("path", path, ApiLimits.REASON_CHARS_MAX);
        if (path.startsWith("/") || List.of(path.split("/")).contains("..")) {
            throw Problems.invalid(Names.message("path", path, "relative to the task's directory, without .."));
        }
        return path.isEmpty() ? "." : path;
    }
}
