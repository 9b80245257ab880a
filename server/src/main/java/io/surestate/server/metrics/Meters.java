package io.surestate.server.metrics;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.surestate.server.replication.apply.ApplyListeners;
import io.surestate.server.replication.apply.ApplyLoop;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.GroupCommit;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Counts;
import io.surestate.tls.Certificates;
import io.surestate.tls.TlsStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The server's Micrometer metrics. No label's cardinality grows with users, jobs or nodes. */
public final class Meters implements ApplyListeners, AutoCloseable {
    private static final double NANOS_PER_SECOND = 1e9;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<Object> sources = new ArrayList<>();
    private final JvmGcMetrics gc = new JvmGcMetrics();
    private final DistributionSummary commandsPerEntry = DistributionSummary.builder("surestate.entry.commands")
            .description("Commands that shared one log entry")
            .register(registry);

    public Meters() {
        gc.bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    /** Registers the gauges. */
    public void bind(ReplicatedLog log, ApplyLoop applyLoop, GroupCommit commit) {
        Views views = applyLoop.views();
        gauge(
                "surestate.leader",
                "1 while this server leads",
                log,
                l -> l.leadership().leading() ? 1 : 0);
        gauge(
                "surestate.term",
                "Term as this server knows it",
                log,
                l -> l.leadership().term());
        gauge(
                "surestate.revision",
                "Newest applied log index",
                views,
                v -> v.newest().revision());
        gauge("surestate.apply.backlog", "Committed entries not applied yet", applyLoop, ApplyLoop::backlog);
        gauge("surestate.commands.pending", "Commands accepted and not answered", commit, GroupCommit::pending);
        count(views, "surestate.jobs.pending", "Jobs that wait to be placed", Counts::pendingJobs);
        count(views, "surestate.jobs.running", "Running jobs", Counts::runningJobs);
        count(views, "surestate.jobs.stopping", "Jobs that are being stopped", Counts::stoppingJobs);
        count(views, "surestate.tasks", "Tasks of live jobs", Counts::liveTasks);
        count(views, "surestate.nodes", "Registered nodes", Counts::nodes);
        count(views, "surestate.allocations", "Live allocations", Counts::allocations);
        count(views, "surestate.request.outcomes", "Request outcomes kept", Counts::outcomes);
        gauge(
                "surestate.state.bytes",
                "Estimated heap of the live state; jobs are refused at half of the heap",
                views,
                v -> v.newest().state().heapBytes());
    }

    public void bindControllers(Map<String, LongSupplier> busyNanos) {
        // A function counter holds its source weakly.
        sources.add(busyNanos);
        busyNanos.forEach((name, nanos) -> FunctionCounter.builder(
                        "surestate.controller.seconds.total", nanos, time -> time.getAsLong() / NANOS_PER_SECOND)
                .description("Time that each controller has spent on the leader loop")
                .tag("controller", name)
                .register(registry));
    }

    public void bindBackups(Supplier<Instant> newest) {
        gauge(
                "surestate.backup.timestamp.seconds",
                "Time of this server's newest scheduled backup; 0 = none",
                newest,
                time -> time.get().getEpochSecond());
    }

    public void bindExposure(boolean exposed) {
        gauge(
                "surestate.insecure",
                "1 if this server listens beyond loopback without tls and auth: anybody can run commands on every node",
                exposed,
                open -> open ? 1 : 0);
    }

    public void bindTls(TlsStore store) {
        gauge(
                "surestate.tls.certificate.expiry.timestamp.seconds",
                "Time at which the server certificate in use expires",
                store,
                s -> firstExpiry(s.certificate().stream()));
        gauge(
                "surestate.tls.ca.expiry.timestamp.seconds",
                "Time at which the first trusted authority expires",
                store,
                s -> firstExpiry(s.authorities().stream()));
        gauge(
                "surestate.tls.authorities",
                "Trusted certificate authorities",
                store,
                s -> s.authorities().size());
        gauge(
                "surestate.tls.reload.failed",
                "1 while the certificate files are unusable and the previous ones stay in use",
                store,
                s -> s.reloadProblem().isPresent() ? 1 : 0);
    }

    private static double firstExpiry(Stream<X509Certificate> certificates) {
        return certificates
                .map(Certificates::expiry)
                .mapToDouble(Instant::getEpochSecond)
                .min()
                .orElse(0);
    }

    private void count(Views views, String name, String description, ToDoubleFunction<Counts> what) {
        gauge(
                name,
                description,
                views,
                v -> what.applyAsDouble(v.newest().state().counts()));
    }

    private <T> void gauge(String name, String description, T of, ToDoubleFunction<T> what) {
        Gauge.builder(name, of, what)
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    @Override
    public void applied(List<AppliedEntry> entries) {
        entries.forEach(entry -> commandsPerEntry.record(entry.outcomes().size()));
    }

    @Override
    public void restored(StateView view) {
        // Counts are read from the view at scrape time.
    }

    /** Everything in the Prometheus text format. */
    public String scrape() {
        return registry.scrape();
    }

    @Override
    public void close() {
        gc.close();
        registry.close();
    }
}
