package io.surestate.server.subsystem.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.Services;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceVersion;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.PrivateParts;
import io.surestate.server.subsystem.secret.JobSeals;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.stream.Stream;

/**
 * Seals the templates of the services that the current caller applies. Apply compares templates as they are stored, so groups that a
 * version already has keep their stored form. Otherwise an unchanged file would start a rollout after an upgrade or a rotation of the key.
 *
 * @param dryRun says that the request changes nothing. It must then not tell others whether they have guessed a service's variables.
 */
record ServiceSeals(ClusterState state, JobSeals seals, boolean dryRun) {
    ConfigResource seal(ConfigResource admitted) {
        if (!admitted.hasService()) {
            return admitted;
        }
        Service given = admitted.getService();
        Service stored =
                ResourceKinds.SERVICE.in(state).getOrDefault(Services.key(given), Service.getDefaultInstance());
        if (isPresentVersion(given, stored)) {
            // Whoever applied another version in the meantime would otherwise lose it to the caller, with these
            // variables.
            long revision = admitted.hasExpectedRevision()
                    ? admitted.getExpectedRevision()
                    : ResourceKinds.SERVICE.revision(stored);
            JobSpec.Builder template = stored.getTemplate().toBuilder()
                    .clearAnnotations()
                    .addAllAnnotations(given.getTemplate().getAnnotationsList());
            return withTemplate(admitted, template)
                    .setExpectedRevision(revision)
                    .build();
        }
        given.getTemplate()
                .getGroupsList()
                .forEach(group -> JobSeals.requireWhole(ConfigResources.path(admitted) + ": template.groups", group));
        Identity caller = Callers.current();
        boolean mayCompare = !dryRun
                || Stream.of(Services.version(stored), stored.getStatus().getStable())
                        .filter(ServiceVersion::hasTemplate)
                        .allMatch(version -> Authorizer.mayUnseal(caller, version.getPrincipal(), false));
        List<TaskGroup> groups = withSortedVariables(given.getTemplate());
        JobSpec sealed = Stream.of(
                        stored.getTemplate(), stored.getStatus().getStable().getTemplate())
                .filter(version ->
                        mayCompare && withSortedVariables(seals.open(version)).equals(groups))
                .findFirst()
                .orElseGet(() -> seals.seal(state, given.getTemplate(), mayCompare ? caller.getPrincipal() : ""));
        return withTemplate(
                        admitted, given.getTemplate().toBuilder().clearGroups().addAllGroups(sealed.getGroupsList()))
                .build();
    }

    /** A colleague who scales or restarts a service sends back what was withheld. That changes neither the groups nor the owner. */
    private static boolean isPresentVersion(Service given, Service stored) {
        JobSpec seen = PrivateParts.withheld(stored.getTemplate());
        return given.getTemplate().getGroupsList().stream().anyMatch(TaskGroup::getWithheld)
                && Services.restarts(
                        given,
                        Services.version(stored).toBuilder().setTemplate(seen).build());
    }

    private static ConfigResource.Builder withTemplate(ConfigResource resource, JobSpec.Builder template) {
        return resource.toBuilder().setService(resource.getService().toBuilder().setTemplate(template));
    }

    private static List<TaskGroup> withSortedVariables(JobSpec spec) {
        return spec.getGroupsList().stream()
                .map(group -> PrivateParts.joined(PrivateParts.without(group).build(), PrivateParts.of(group)))
                .toList();
    }
}
