package io.surestate.cli.resource;

import io.surestate.api.AttestationPolicies;
import io.surestate.api.NodePools;
import io.surestate.api.field.DomainWaits;
import io.surestate.api.field.SettingLevel;
import io.surestate.api.field.StoredQueueSettings;
import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.ChangeResourcesResponse;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.Warnings;
import io.surestate.command.cluster.ClusterLevel;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Creates and replaces objects ({@code ssctl apply}). */
@Command(
        description = "Create or replace the objects in files, such as tenants and reservations: all of them, or none.",
        footer = {
            "",
            "Examples:",
            "  ssctl apply -f config/",
            "  echo 'tenant: {name: vision, weight: 2}' | ssctl apply -f -"
        })
public final class ResourceApply extends ClusterCommand {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "PATH",
            required = true,
            description = ResourceFiles.OPTION)
    private List<String> files = new ArrayList<>();

    @Mixin
    private final OutputOption output = new OutputOption();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public ResourceApply(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        ApplyResourcesRequest.Builder request =
                ApplyResourcesRequest.newBuilder().addAllResources(ResourceFiles.read(files, context.in(), session));
        requireLevel(session, request.getResourcesList());
        request.setHeader(session.header(mutation.requestId()));
        ChangeResourcesResponse response = session.call(ConfigurationGrpc.getApplyResourcesMethod(), request.build());
        ResourceResults.print(printer(output), response);
        context.out().flush();
        Warnings.print(context, response.getWarningsList());
        Stream.concat(
                        Stream.concat(
                                MemberWarnings.of(session, request.getResourcesList()).stream(),
                                PartitionWarnings.of(session, request.getResourcesList()).stream()),
                        ReservationWarnings.of(
                                request.getResourcesList(),
                                response,
                                context.time().millis())
                                .stream())
                .forEach(warning -> context.err().println("ssctl: warning: " + warning));
        return ExitCode.DONE;
    }

    /** An older server would drop the fields that it does not know, and report success. */
    private static void requireLevel(Session session, List<ConfigResource> resources) {
        if (resources.stream()
                        .anyMatch(resource -> resource.getTenant().hasMembers()
                                || resource.getTenant().getPastUsageCount() > 0
                                || resource.getQueuesettings().getUserFairShare()
                                || resource.getQueuesettings().getStrictSlurm()
                                || resource.getQueuesettings().getLimitExternalSchedulers())
                && session.status().getMeta().getFeatureLevel() < FeatureLevels.MEMBERS) {
            throw CliException.refused(
                    "ILLEGAL_STATE: members, pastUsage, userFairShare, strictSlurm or limitExternalSchedulers, which older servers ignore (expected: a cluster at feature level "
                            + FeatureLevels.MEMBERS + ")");
        }
        if (resources.stream().map(ConfigResource::getPool).anyMatch(NodePools::hasExtendedTemplate)
                && session.status().getMeta().getFeatureLevel() < FeatureLevels.BOOT_FAULTS) {
            throw CliException.refused(
                    "ILLEGAL_STATE: pool: a template with power, domains, attachesPools or attested, which older servers ignore (expected: a cluster at feature level "
                            + FeatureLevels.BOOT_FAULTS + ")");
        }
        if (resources.stream().anyMatch(resource -> resource.getJobclass().getExclusive())
                && session.status().getMeta().getFeatureLevel() < FeatureLevels.CLASS_CHOICES) {
            throw CliException.refused(
                    "ILLEGAL_STATE: jobclass: exclusive, which older servers ignore (expected: a cluster at feature level "
                            + FeatureLevels.CLASS_CHOICES + ")");
        }
        resources.stream()
                .flatMap(ResourceApply::settings)
                .min(Comparator.naturalOrder())
                .ifPresent(setting ->
                        ClusterLevel.of(session.status().getMeta()).require(setting.level(), "for " + setting.key()));
        if (resources.stream()
                .anyMatch(resource -> resource.getService().getRollout().getReplaceSplit())) {
            ClusterLevel.of(session.status().getMeta())
                    .require(FeatureLevels.SPLIT_REPLICAS, "for rollout.replaceSplit");
        }
        int level = FeatureLevels.SNP_LAUNCH_RULES;
        if (resources.stream().map(ConfigResource::getAttestation).anyMatch(AttestationPolicies::hasLaunchRules)
                && session.status().getMeta().getFeatureLevel() < level) {
            throw CliException.refused(
                    "ILLEGAL_STATE: attestation: minLaunchTcb, requireAliasCheck or mitigations, which older servers ignore (expected: a cluster at feature level "
                            + level + ")");
        }
    }

    private static Stream<SettingLevel> settings(ConfigResource resource) {
        return Stream.of(
                        SettingLevel.highestIn(StoredQueueSettings.of(resource.getQueuesettings())),
                        SettingLevel.highestIn(resource.getJobclass()),
                        Optional.of(SettingLevel.DOMAIN_WAIT)
                                .filter(setting -> DomainWaits.isStated(
                                        resource.getService().getTemplate())))
                .flatMap(Optional::stream);
    }
}
