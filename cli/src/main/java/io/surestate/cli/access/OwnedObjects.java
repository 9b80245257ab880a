package io.surestate.cli.access;

import io.surestate.api.access.Portals;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.ListSecretsRequest;
import io.surestate.api.v1.ListSecretsResponse;
import io.surestate.api.v1.Secret;
import io.surestate.api.v1.SecretsGrpc;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.Token;
import io.surestate.command.connect.Session;
import io.surestate.command.job.JobPages;
import io.surestate.command.output.Table;
import java.util.List;
import java.util.stream.StreamSupport;

/**
 * All that belongs to one principal, in all tenants.
 *
 * @param tokens those that are not revoked
 * @param jobs the live ones, without the elements of arrays
 */
record OwnedObjects(List<Token> tokens, List<Service> services, List<Job> jobs, List<Secret> secrets) {
    static OwnedObjects of(Session session, String principal) {
        return new OwnedObjects(
                TokenList.fetch(session)
                        .filter(token -> token.getName().equals(principal) && !token.getRevoked())
                        .toList(),
                services(session, principal),
                jobs(session, principal),
                secrets(session, principal));
    }

    private static List<Service> services(Session session, String principal) {
        return session
                .call(
                        ConfigurationGrpc.getListResourcesMethod(),
                        ListResourcesRequest.newBuilder().addKinds("service").build())
                .getResourcesList()
                .stream()
                .map(ConfigResource::getService)
                .filter(service -> service.getPrincipal().equals(principal))
                .toList();
    }

    private static List<Job> jobs(Session session, String principal) {
        // No index finds the people of a portal, so all live jobs are read.
        ListJobsRequest request = ListJobsRequest.newBuilder().setSummary(true).build();
        return new JobPages(session, request)
                .jobs()
                .filter(job -> isOf(job.getPrincipal(), principal) && !job.hasElement())
                .toList();
    }

    private static List<Secret> secrets(Session session, String principal) {
        Iterable<ListSecretsResponse> pages = session.pages(
                SecretsGrpc.getListSecretsMethod(),
                page -> ListSecretsRequest.newBuilder().setPage(page).build(),
                ListSecretsResponse::getPage);
        return StreamSupport.stream(pages.spliterator(), false)
                .flatMap(page -> page.getSecretsList().stream())
                .filter(secret -> isOf(secret.getOwner(), principal))
                .toList();
    }

    /** A portal has what its people have, and a person also what portals have made in their name. */
    private static boolean isOf(String owner, String principal) {
        return Portals.credentialHolder(owner).equals(principal)
                || (!principal.isEmpty() && Portals.person(owner).equals(principal));
    }

    boolean isEmpty() {
        return tokens.isEmpty() && services.isEmpty() && jobs.isEmpty() && secrets.isEmpty();
    }

    String table() {
        Table table = new Table("KIND", "TENANT", "NAME");
        tokens.forEach(token -> table.row("token", TokenList.tenant(token.getTenant()), token.getId()));
        services.forEach(service -> table.row("service", service.getTenant(), service.getName()));
        jobs.forEach(job -> table.row("job", job.getTenant(), job.getName()));
        secrets.forEach(secret -> table.row("secret", secret.getTenant(), secret.getName()));
        return table.toString();
    }
}
