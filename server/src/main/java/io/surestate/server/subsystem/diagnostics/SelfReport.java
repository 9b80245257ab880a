package io.surestate.server.subsystem.diagnostics;

import com.google.protobuf.ByteString;
import io.surestate.api.Redaction;
import io.surestate.api.v1.DiagnosticFile;
import io.surestate.api.v1.SchedulerStatistics;
import io.surestate.api.v1.ServerDiagnostics;
import io.surestate.server.metrics.Meters;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What one server reports about itself. The facts are those of its metrics, so that doctor and alerts agree. May wait for the disk. */
record SelfReport(
        String serverId,
        Meters meters,
        Supplier<SchedulerStatistics> scheduler,
        Supplier<String> log,
        Supplier<String> configuration,
        Supplier<Optional<String>> keyProblem) {
    private static final int FILE_BYTES_MAX = 768 << 10;
    private static final long MILLIS_PER_SECOND = 1_000;

    ServerDiagnostics of(boolean withFiles) {
        Samples now = meters.sample();
        ServerDiagnostics.Builder report = ServerDiagnostics.newBuilder()
                .setServerId(serverId)
                .setDiskFreeBytes((long) now.value(Metric.DISK_FREE))
                .setDiskSizeBytes((long) now.value(Metric.DISK_SIZE))
                .setStateBytes((long) now.value(Metric.STATE_BYTES))
                .setStateLimitBytes((long) now.value(Metric.STATE_LIMIT))
                .setCertificateExpiresMillis(millis(now, Metric.CERTIFICATE_EXPIRY))
                .setAuthorityExpiresMillis(millis(now, Metric.CA_EXPIRY))
                .setTlsReloadFailed(now.value(Metric.TLS_RELOAD_FAILED) > 0)
                .setKeyProblem(keyProblem.get().orElse(""))
                .setInsecure(now.value(Metric.INSECURE) > 0)
                .setBackupMillis(millis(now, Metric.BACKUP_TIME))
                .setBackupIntervalMillis(millis(now, Metric.BACKUP_INTERVAL));
        now.series(Metric.REPLICA_MISMATCH)
                .forEach((server, differs) -> report.addAllMismatchedServers(differs > 0 ? server : List.of()));
        now.series(Metric.LOGIN_TLS_RELOAD_FAILED)
                .forEach((host, failed) -> report.addAllLoginsWithFailedReload(failed > 0 ? host : List.of()));
        Map<List<String>, Double> expiries = new LinkedHashMap<>(now.series(Metric.CREDENTIAL_EXPIRY));
        expiries.putAll(now.series(Metric.COLLATERAL_EXPIRY));
        expiries.forEach((labels, seconds) -> report.addCredentialsBuilder()
                .setKind(labels.get(0))
                .setName(labels.get(1))
                .setExpiresMillis(Math.round(seconds * MILLIS_PER_SECOND)));
        if (now.value(Metric.LEADER) > 0) {
            report.setScheduler(scheduler.get());
        }
        if (withFiles) {
            report.addFiles(file("log.txt", log.get()))
                    .addFiles(file("threads.txt", threads()))
                    .addFiles(file("config.yaml", configuration.get()))
                    .addFiles(file("metrics.txt", meters.scrape()));
        }
        return report.setTimeMillis(System.currentTimeMillis()).build();
    }

    private static long millis(Samples samples, Metric seconds) {
        return Math.round(samples.value(seconds) * MILLIS_PER_SECOND);
    }

    /** A file that is too long loses its beginning. */
    private static DiagnosticFile file(String name, String text) {
        ByteString bytes = ByteString.copyFromUtf8(Redaction.of(text));
        return DiagnosticFile.newBuilder()
                .setName(name)
                .setText(bytes.substring(Math.max(0, bytes.size() - FILE_BYTES_MAX))
                        .toStringUtf8())
                .build();
    }

    private static String threads() {
        StringBuilder text = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
            text.append('"').append(thread.getThreadName()).append("\" ").append(thread.getThreadState());
            Optional.ofNullable(thread.getLockName())
                    .ifPresent(lock -> text.append(" on ").append(lock));
            Optional.ofNullable(thread.getLockOwnerName())
                    .ifPresent(owner -> text.append(" owned by ").append(owner));
            Stream.of(thread.getStackTrace())
                    .forEach(frame -> text.append("\n\tat ").append(frame));
            text.append("\n\n");
        }
        return text.toString();
    }
}
