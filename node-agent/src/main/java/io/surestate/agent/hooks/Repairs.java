package io.surestate.agent.hooks;

import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.Futures;
import io.surestate.api.HookFailures;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.RepairOrder;
import io.surestate.daemon.DurationText;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the repair hook at most once for each order. The order is journalled first, because the hook may reboot the machine, and the next
 * agent must then report the repair instead of repeating it. Agent thread only.
 */
public final class Repairs {
    private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);
    private static final String ENDED = "ended";

    private final HookHost host;
    private final Settings settings;
    private final Path journal;
    private Optional<CompletableFuture<Hook.Result>> running = Optional.empty();
    private OptionalLong rebootDueMillis = OptionalLong.empty();
    private CompletableFuture<?> noting = CompletableFuture.completedFuture("");
    private long id;
    private String error = "";

    /**
     * The configured hook.
     *
     * @param attempts repairs in a row
     * @param reboots whether a repair ends with the next boot, unless the hook's answer says otherwise
     */
    public record Settings(Hook hook, int attempts, boolean reboots) {}

    /** Takes up the repair of the previous agent process. */
    public Repairs(HookHost host, Settings settings) throws IOException {
        this.host = host;
        this.settings = settings;
        this.journal = host.directory("repair", "").resolve("last");
        // The id, the boot in which it began or ENDED, and its error.
        String[] last = Files.exists(journal)
                ? new String(Files.readAllBytes(journal), StandardCharsets.UTF_8).split("\n", 3)
                : new String[0];
        if (last.length == 3 && last[0].matches("[0-9]{1,18}")) {
            id = Long.parseLong(last[0]);
            error = last[2];
            if (last[1].equals(host.bootId())) {
                running = Optional.of(host.submit(() -> settings.hook().await(lock())));
            }
        }
    }

    private Path lock() {
        return host.directory("repair", "");
    }

    boolean isNew(RepairOrder order) {
        return order.getId() != id;
    }

    void begin(RepairOrder order) {
        LOG.info(
                "Repair {} begins: {}",
                order.getId(),
                order.getMaintenance().isEmpty()
                        ? "attempt " + order.getAttempt() + " of " + settings.attempts()
                        : "maintenance " + order.getMaintenance());
        id = order.getId();
        error = "";
        running = Optional.of(host.submit(() -> {
            note(order.getId(), host.bootId(), "");
            return settings.hook().run(call(order));
        }));
    }

    private Hook.Call call(RepairOrder order) {
        List<String> failures =
                order.getFailuresList().stream().map(HookFailures::describe).toList();
        Map<String, Object> members = new TreeMap<>(Map.of("attempt", order.getAttempt(), "failures", failures));
        Map<String, String> variables = new TreeMap<>(Map.of(
                "SURESTATE_REPAIR_ATTEMPT",
                Integer.toString(order.getAttempt()),
                "SURESTATE_REASON",
                String.join("\n", failures)));
        if (!order.getMaintenance().isEmpty()) {
            members.putAll(Map.of("maintenance", order.getMaintenance(), "reason", order.getReason()));
            variables.putAll(
                    Map.of("SURESTATE_MAINTENANCE", order.getMaintenance(), "SURESTATE_REASON", order.getReason()));
        }
        return host.call("repair", host.node() + "-" + order.getId(), lock(), members, variables);
    }

    private void note(long order, String state, String failure) throws IOException {
        DurableFiles.replace(journal, (order + "\n" + state + "\n" + failure).getBytes(StandardCharsets.UTF_8));
    }

    void poll(long nowMillis) {
        running.filter(CompletableFuture::isDone).map(Futures::resultNow).ifPresent(result -> {
            running = Optional.empty();
            // A shutdown signals the hook that asked for it.
            if ((result.passed() || result.signalled())
                    && result.answer().path("rebooting").asBoolean(settings.reboots())) {
                rebootDueMillis =
                        OptionalLong.of(nowMillis + settings.hook().timeLimit().toMillis());
            } else {
                end(result.failure());
            }
        });
        if (rebootDueMillis.isPresent() && nowMillis >= rebootDueMillis.getAsLong()) {
            rebootDueMillis = OptionalLong.empty();
            end("the machine did not reboot within "
                    + DurationText.of(settings.hook().timeLimit()));
        }
    }

    private void end(String failure) {
        LOG.info("Repair {} ended: {}", id, failure.isEmpty() ? "the hook passed" : failure);
        error = failure;
        long ended = id;
        noting = host.submit(() -> {
            note(ended, ENDED, failure);
            return Hook.Result.of("");
        });
    }

    boolean inProgress() {
        return running.isPresent() || rebootDueMillis.isPresent() || !noting.isDone();
    }

    void addTo(HealthReport.Builder report) {
        report.setRepairsMax(settings.attempts());
        if (report.getChecked()) {
            report.setRepairedId(id).setRepairError(error);
        }
    }
}
