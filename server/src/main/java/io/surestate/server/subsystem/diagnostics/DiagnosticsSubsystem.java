package io.surestate.server.subsystem.diagnostics;

import io.grpc.BindableService;
import io.surestate.api.v1.SchedulerStatistics;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Serves the facts and files of {@code ssctl doctor}. */
public final class DiagnosticsSubsystem implements Subsystem {
    private static final int WAITING_MAX = 16;

    private final RecentLog log = new RecentLog();
    private final DiagnosticsService service;

    /** @param configuration the effective one, as YAML */
    public DiagnosticsSubsystem(
            ServerContext server,
            Supplier<SchedulerStatistics> scheduler,
            Supplier<String> configuration,
            Supplier<Optional<String>> keyProblem) {
        service = new DiagnosticsService(
                server,
                new SelfReport(server.serverId(), server.meters(), scheduler, log::text, configuration, keyProblem),
                server.threads().worker("surestate-diagnostics", WAITING_MAX));
        log.attach();
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public void close() {
        log.detach();
    }
}
