package io.surestate.server.api;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.JobFilters;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.InitContainer;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Divides a task group into what only its owner, admins and its nodes get, and the rest. Commands and variables are private, also those
 * of init containers, vendors and the set-up. The rest keeps the {@linkplain BatchSupervisor#summary summary} of the command, and the {@linkplain
 * JobFilters#PUBLIC_VARIABLES public variables}. Pure.
 */
public final class PrivateParts {
    private static final Pattern URL_PATH = Pattern.compile("(?s)^([^/]*//[^/?#]*).*");

    private PrivateParts() {}

    /** Returns whether the group has anything private, sealed or not. */
    public static boolean areIn(TaskGroup group) {
        return group.hasSealed()
                || !group.getSetup().getCommand().isEmpty()
                || !group.getEnvList().stream().allMatch(PrivateParts::isPublic)
                || !BatchSupervisor.summary(group).equals(group.getCommandList())
                || group.getVendorsList().stream()
                        .anyMatch(variant -> variant.getCommandCount() + variant.getEnvCount() > 0)
                || group.getInitContainersList().stream()
                        .anyMatch(init -> init.getCommandCount() + init.getEnvCount() > 0);
    }

    /** Returns a group that has only the private fields. */
    public static TaskGroup of(TaskGroup group) {
        TaskGroup.Builder parts = TaskGroup.newBuilder()
                .addAllCommand(group.getCommandList())
                .addAllEnv(sorted(group.getEnvList().stream().filter(variable -> !isPublic(variable))));
        for (InitContainer init : group.getInitContainersList()) {
            parts.addInitContainersBuilder()
                    .addAllCommand(init.getCommandList())
                    .addAllEnv(init.getEnvList());
        }
        if (group.hasSetup()) {
            parts.getSetupBuilder().setCommand(group.getSetup().getCommand());
        }
        group.getVendorsList()
                .forEach(variant ->
                        parts.addVendors(variant.toBuilder().clearName().clearImage()));
        return parts.build();
    }

    /** Returns the rest. */
    public static TaskGroup.Builder without(TaskGroup group) {
        TaskGroup.Builder rest = group.toBuilder()
                .clearSealed()
                .clearCommand()
                .addAllCommand(BatchSupervisor.summary(group))
                .clearEnv()
                .addAllEnv(sorted(group.getEnvList().stream().filter(PrivateParts::isPublic)));
        rest.getInitContainersBuilderList().forEach(init -> init.clearCommand().clearEnv());
        if (rest.hasSetup()) {
            rest.getSetupBuilder().clearCommand();
        }
        rest.getVendorsBuilderList().forEach(variant -> variant.clearCommand().clearEnv());
        return rest;
    }

    /** Puts both together, with the variables sorted by name. */
    public static TaskGroup joined(TaskGroup rest, TaskGroup parts) {
        TaskGroup.Builder whole = rest.toBuilder()
                .clearSealed()
                .clearCommand()
                .addAllCommand(parts.getCommandList())
                .clearEnv()
                .addAllEnv(sorted(Stream.concat(rest.getEnvList().stream(), parts.getEnvList().stream())));
        for (int i = 0; i < parts.getInitContainersCount(); i++) {
            whole.getInitContainersBuilder(i).mergeFrom(parts.getInitContainers(i));
        }
        if (parts.hasSetup()) {
            whole.mergeSetup(parts.getSetup());
        }
        for (int i = 0; i < parts.getVendorsCount(); i++) {
            whole.getVendorsBuilder(i).mergeFrom(parts.getVendors(i));
        }
        return whole.build();
    }

    /** Returns the group as others see it, which says whether anything is left out. */
    public static TaskGroup withheld(TaskGroup group) {
        return areIn(group) ? without(group).setWithheld(true).build() : group;
    }

    /** Returns the spec as others see it. It also lacks the reason for its type, and the paths of its webhooks, which are often keys. */
    public static JobSpec withheld(JobSpec spec) {
        JobSpec shown = withReason(withGroups(spec, PrivateParts::withheld), "");
        if (spec.getNotifyList().stream()
                .allMatch(one -> withheldUrl(one.getUrl()).equals(one.getUrl()))) {
            return shown;
        }
        JobSpec.Builder cut = shown.toBuilder();
        cut.getNotifyBuilderList().forEach(one -> one.setUrl(withheldUrl(one.getUrl())));
        cut.getGroupsBuilderList().forEach(group -> group.setWithheld(true));
        return cut.build();
    }

    /** Returns the URL of a webhook up to its host and port. */
    public static String withheldUrl(String url) {
        return URL_PATH.matcher(url).replaceFirst("$1");
    }

    /** Returns the spec with this reason for its type, or the same object if it has that. */
    public static JobSpec withReason(JobSpec spec, String reason) {
        return spec.getClassification().getReason().equals(reason)
                ? spec
                : spec.toBuilder()
                        .setClassification(spec.getClassification().toBuilder().setReason(reason))
                        .build();
    }

    /** Returns the spec with each group changed, or the same object if the function returns each group itself. */
    @SuppressWarnings("ReferenceEquality") // Long lists and watches pass through here, mostly unchanged.
    public static JobSpec withGroups(JobSpec spec, UnaryOperator<TaskGroup> change) {
        JobSpec.Builder changed = null;
        for (int i = 0; i < spec.getGroupsCount(); i++) {
            TaskGroup group = change.apply(spec.getGroups(i));
            if (group != spec.getGroups(i)) {
                changed = (changed == null ? spec.toBuilder() : changed).setGroups(i, group);
            }
        }
        return changed == null ? spec : changed.build();
    }

    private static boolean isPublic(EnvVar variable) {
        return JobFilters.PUBLIC_VARIABLES.contains(variable.getName());
    }

    private static List<EnvVar> sorted(Stream<EnvVar> variables) {
        return variables.sorted(Comparator.comparing(EnvVar::getName)).toList();
    }
}
