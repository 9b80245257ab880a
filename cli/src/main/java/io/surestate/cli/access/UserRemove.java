package io.surestate.cli.access;

import com.google.common.collect.Lists;
import io.surestate.api.Names;
import io.surestate.api.Services;
import io.surestate.api.Words;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.DeleteResourcesRequest;
import io.surestate.api.v1.DeleteSecretRequest;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ResourceRef;
import io.surestate.api.v1.RevokeTokenRequest;
import io.surestate.api.v1.SecretsGrpc;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.User;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.ConfirmationPrompt;
import io.surestate.command.job.JobBatches;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Disables a principal and ends all that it owns ({@code ssctl user remove}). Repeating it finishes an interrupted run. */
@Command(
        description = {
            "Show a person's tokens, services, jobs and private secrets, then end them and refuse all credentials of that name.",
            "'ssctl delete user NAME' admits the name again."
        },
        footer = {
            "",
            "Examples:",
            "  ssctl user remove alice --dry-run",
            "  ssctl user remove oidc:bob@example.com --yes"
        })
public final class UserRemove extends ClusterCommand {
    private static final String REASON = "its owner was removed";

    @Parameters(paramLabel = "NAME", description = "The principal: a Unix account, the name of a token, or oidc:NAME.")
    private String name = "";

    @Option(names = "--dry-run", description = "Only show what would be ended.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean confirmed;

    public UserRemove(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (!session.tenant().isEmpty()) {
            throw CliException.usage("--tenant: given (expected: none, since a person is removed from all tenants)");
        }
        if (name.equals(session.call(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                .getIdentity()
                .getPrincipal())) {
            throw CliException.usage(Names.message("NAME", name, "somebody other than yourself"));
        }
        disable(session, true);
        OwnedObjects shown = OwnedObjects.of(session, name);
        context.out()
                .print(
                        shown.isEmpty()
                                ? name + " has no tokens, services, live jobs or private secrets.\n"
                                : shown.table());
        context.out().flush();
        if (shown.isEmpty()) {
            context.err()
                    .println("ssctl: warning: check the name, in which case matters, against ssctl get jobs --all");
        }
        if (dryRun) {
            return ExitCode.DONE;
        }
        if (!confirmed) {
            new ConfirmationPrompt(context)
                    .require("This disables " + name + " and ends all that is listed.", name, "--yes");
        }
        disable(session, false);
        // Only now can the person add nothing more.
        OwnedObjects owned = OwnedObjects.of(session, name);
        owned.tokens()
                .forEach(token -> session.call(
                        AccessGrpc.getRevokeTokenMethod(),
                        RevokeTokenRequest.newBuilder()
                                .setHeader(session.header(""))
                                .setId(token.getId())
                                .build()));
        owned.services().forEach(service -> delete(session, service));
        // Newest first, so that no job starts because its dependency was cancelled.
        List<Job> jobs = Lists.reverse(owned.jobs());
        JobBatches batches = new JobBatches(session);
        if (batches.suits(jobs.size())) {
            batches.cancel(jobs, REASON);
        } else {
            jobs.forEach(job -> cancel(session, job));
        }
        owned.secrets()
                .forEach(secret -> session.call(
                        SecretsGrpc.getDeleteSecretMethod(),
                        DeleteSecretRequest.newBuilder()
                                .setHeader(session.inTenant(secret.getTenant()).header(""))
                                .setName(secret.getName())
                                .setOwner(secret.getOwner())
                                .build()));
        context.out()
                .printf(
                        "Disabled %s: revoked %s, deleted %s and %s, cancelled %s.%n",
                        name,
                        Words.counted(owned.tokens().size(), "token"),
                        Words.counted(owned.services().size(), "service"),
                        Words.counted(owned.secrets().size(), "secret"),
                        Words.counted(owned.jobs().size(), "job"));
        return ExitCode.DONE;
    }

    private void disable(Session session, boolean validateOnly) {
        session.call(
                ConfigurationGrpc.getApplyResourcesMethod(),
                ApplyResourcesRequest.newBuilder()
                        .setHeader(session.header("").toBuilder().setValidateOnly(validateOnly))
                        .addResources(ConfigResource.newBuilder()
                                .setUser(User.newBuilder().setName(name).setDisabled(true)))
                        .build());
    }

    private static void delete(Session session, Service service) {
        session.call(
                ConfigurationGrpc.getDeleteResourcesMethod(),
                DeleteResourcesRequest.newBuilder()
                        .setHeader(session.header(""))
                        .setIgnoreMissing(true)
                        .addResources(
                                ResourceRef.newBuilder().setKind("service").setName(Services.key(service)))
                        .build());
    }

    private static void cancel(Session session, Job job) {
        try {
            session.call(
                    JobsGrpc.getCancelJobMethod(),
                    CancelJobRequest.newBuilder()
                            .setHeader(session.inTenant(job.getTenant()).header(""))
                            .setJob(job.getUid())
                            .setReason(REASON)
                            .build());
        } catch (SurestateException refused) {
            boolean isOver = refused.code() == ErrorCode.ERROR_CODE_ILLEGAL_STATE;
            if (!isOver) {
                throw refused;
            }
        }
    }
}
