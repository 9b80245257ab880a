package io.surestate.cli.doctor;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerDiagnostics;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Sizes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Checks what each server reports about itself: state, clock, certificates, disk, memory and backups. Pure. */
final class ServerChecks {
    private static final long DAY_MILLIS = 86_400_000;
    private static final long SKEW_MILLIS_MAX = 2_000;
    /** The figure of a node includes the delay of its heartbeat. */
    private static final long NODE_SKEW_MILLIS_MAX = 10_000;

    private static final long DISK_BYTES_MIN = 1L << 30;

    private ServerChecks() {}

    static List<Finding> of(Observations seen) {
        List<ServerDiagnostics> servers = seen.diagnostics();
        List<Finding> findings = new ArrayList<>();
        String unchecked = ClusterChecks.names(seen.reachable().stream()
                .map(Server::getId)
                .filter(id -> servers.stream()
                        .noneMatch(server -> server.getServerId().equals(id))));
        if (!unchecked.isEmpty()) {
            findings.add(Finding.warning("servers", "not checked further: " + unchecked, "Check their disks"));
        }
        if (!servers.isEmpty()) {
            findings.addAll(
                    Finding.orOk(each(servers, ServerChecks::replica), "replicas", "no server has found a difference"));
            findings.addAll(clocks(seen));
            List<Finding> expiring = new ArrayList<>(each(servers, ServerChecks::certificates));
            expiring.addAll(CredentialChecks.of(servers));
            findings.addAll(Finding.orOk(expiring, "certificates", validity(servers)));
            findings.addAll(Finding.orOk(
                    each(servers, ServerChecks::disk),
                    "disks",
                    "at least " + Sizes.about(least(servers, ServerDiagnostics::getDiskFreeBytes)) + " free"));
            findings.addAll(memory(servers));
            findings.add(backups(servers));
        }
        ClusterMeta meta = seen.status().getMeta();
        if (meta.getFeatureLevel() > 0
                && meta.getHistoryLimits().getBytes() == 0
                && meta.getHistoryLimits().getAgeMillis() == 0) {
            findings.add(Finding.warning(
                    "history",
                    "it has no limit, and will fill the disks",
                    "Set one: ssctl cluster history --max-age 90d"));
        }
        return findings;
    }

    private static List<Finding> each(
            List<ServerDiagnostics> servers, Function<ServerDiagnostics, Stream<Finding>> check) {
        return servers.stream().flatMap(check).toList();
    }

    private static long least(List<ServerDiagnostics> servers, ToLongFunction<ServerDiagnostics> value) {
        return servers.stream().mapToLong(value).min().orElse(0);
    }

    private static Stream<Finding> replica(ServerDiagnostics server) {
        return server.getMismatchedServersList().stream()
                .map(other -> Finding.error(
                        "replicas",
                        "the state of " + other + " differs from that of " + server.getServerId(),
                        "Repair the one that has stopped: docs/operate/runbook.md#surestatereplicadiverged"));
    }

    private static List<Finding> clocks(Observations seen) {
        String contacted = seen.diagnostics().get(0).getServerId();
        Stream<Finding> ofServers = seen.diagnostics().stream()
                .filter(server ->
                        Math.abs(server.getClockOffsetMillis()) - server.getClockErrorMillis() > SKEW_MILLIS_MAX)
                .map(server -> skew(server.getServerId(), server.getClockOffsetMillis(), contacted));
        Stream<Finding> ofClient = Stream.of(seen.clientLeadMillis())
                .filter(lead -> Math.abs(lead) > SKEW_MILLIS_MAX)
                .map(lead -> skew("this host", lead, contacted));
        return Finding.orOk(
                Stream.of(ofServers, ofClient, nodeSkew(seen).stream())
                        .flatMap(Function.identity())
                        .toList(),
                "clocks",
                "no difference of more than " + SKEW_MILLIS_MAX / 1_000 + " s was found");
    }

    private static Optional<Finding> nodeSkew(Observations seen) {
        List<Map.Entry<String, Long>> wrong = seen.nodeLeadMillis().entrySet().stream()
                .filter(node -> Math.abs(node.getValue()) > NODE_SKEW_MILLIS_MAX)
                .toList();
        String all = wrong.size() == 1
                ? ""
                : "; the nodes with wrong clocks are "
                        + ClusterChecks.names(wrong.stream().map(Map.Entry::getKey));
        return wrong.stream()
                .max(Comparator.comparingLong(node -> Math.abs(node.getValue())))
                .map(worst -> skew(
                        "node " + worst.getKey(),
                        worst.getValue(),
                        seen.status().getLeaderId() + all));
    }

    private static Finding skew(String host, long leadMillis, String other) {
        return Finding.warning(
                "clocks",
                host + " is " + Ages.length(Math.abs(leadMillis)) + (leadMillis > 0 ? " ahead of " : " behind ")
                        + other,
                "Run NTP. Leases are safe, but certificates, tokens and reservations follow the wall clock");
    }

    private static Stream<Finding> certificates(ServerDiagnostics server) {
        String id = server.getServerId();
        Stream.Builder<Finding> problems = Stream.builder();
        if (server.getInsecure()) {
            problems.add(Finding.error(
                    "certificates",
                    id + " is open to the network without authentication",
                    "Anybody can run commands on every node; see docs/operate/tls.md"));
        }
        if (!server.getKeyProblem().isEmpty()) {
            problems.add(Finding.error(
                    "key",
                    id + ": " + server.getKeyProblem(),
                    "Without its key, a server takes no job and starts none"));
        }
        if (server.getTlsReloadFailed()) {
            problems.add(Finding.error(
                    "certificates",
                    "the certificate files of " + id + " are unusable",
                    "Do not restart it; \"TLS reload failed\" in its log says why"));
        }
        server.getLoginsWithFailedReloadList()
                .forEach(host -> problems.add(Finding.warning(
                        "certificates",
                        "the certificate files of the login host " + host + " are unusable",
                        "Do not restart surestate-login; its log says why")));
        expiry("the certificate of " + id, server.getCertificateExpiresMillis(), server, 30, "ssctl cluster renew")
                .ifPresent(problems);
        expiry("the authority of " + id, server.getAuthorityExpiresMillis(), server, 90, "ssctl cluster rotate-ca")
                .ifPresent(problems);
        return problems.build();
    }

    private static Optional<Finding> expiry(
            String what, long expiresMillis, ServerDiagnostics server, int noticeDays, String command) {
        long left = expiresMillis - server.getTimeMillis();
        return expiresMillis == 0 || left > noticeDays * DAY_MILLIS
                ? Optional.empty()
                : Optional.of(new Finding(
                        "certificates",
                        left > 7 * DAY_MILLIS ? Finding.Level.WARNING : Finding.Level.ERROR,
                        what + (left > 0 ? " expires at " : " expired at ") + Instant.ofEpochMilli(expiresMillis),
                        command + ": docs/operate/tls.md"));
    }

    private static String validity(List<ServerDiagnostics> servers) {
        long first = least(servers, ServerDiagnostics::getCertificateExpiresMillis);
        return first == 0 ? "TLS is off" : "those of the servers are valid until " + Instant.ofEpochMilli(first);
    }

    private static Stream<Finding> disk(ServerDiagnostics server) {
        long free = server.getDiskFreeBytes();
        return free >= DISK_BYTES_MIN && free >= server.getDiskSizeBytes() / 10
                ? Stream.of()
                : Stream.of(new Finding(
                        "disks",
                        free < DISK_BYTES_MIN ? Finding.Level.ERROR : Finding.Level.WARNING,
                        server.getServerId() + " has " + Sizes.about(free) + " of "
                                + Sizes.about(server.getDiskSizeBytes()) + " free",
                        "A server stops when its disk is full. Free space, or keep less: ssctl cluster history"));
    }

    private static List<Finding> memory(List<ServerDiagnostics> servers) {
        long used = servers.get(0).getStateBytes();
        long limit = least(servers, ServerDiagnostics::getStateLimitBytes);
        String message = "the state takes " + Sizes.about(used) + " of " + Sizes.about(limit);
        return List.of(
                used > limit / 5 * 4
                        ? Finding.warning(
                                "memory",
                                message,
                                "Jobs are refused at the limit. Raise SURESTATED_HEAP, or set --max-pending-jobs for tenants")
                        : Finding.ok("memory", message));
    }

    private static Finding backups(List<ServerDiagnostics> servers) {
        List<ServerDiagnostics> scheduled = servers.stream()
                .filter(server -> server.getBackupIntervalMillis() > 0)
                .toList();
        if (scheduled.isEmpty()) {
            return Finding.warning(
                    "backups",
                    "no server that answers takes scheduled backups",
                    "Set backup.dir: docs/operate/backup.md");
        }
        ServerDiagnostics newest =
                Collections.max(scheduled, Comparator.comparingLong(ServerDiagnostics::getBackupMillis));
        long age = Math.max(0, newest.getTimeMillis() - newest.getBackupMillis());
        String message = newest.getBackupMillis() == 0
                ? "none has been written"
                : "the newest is " + Ages.length(age) + " old, on " + newest.getServerId();
        return age > 2 * newest.getBackupIntervalMillis()
                ? Finding.error(
                        "backups", message, "Look for \"Scheduled backup\" in the log of " + newest.getServerId())
                : Finding.ok("backups", message);
    }
}
