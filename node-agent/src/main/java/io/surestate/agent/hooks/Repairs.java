package io.surestate.agent.hooks;

import com.fasterxml.jackson.databind.JsonNode;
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
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the repair hook at most once for each order, and reports only what the hook did. The hook may restart the agent or reboot the
 * machine, so the order is journalled before it runs, and its supervisor records its result. Agent thread only.
 */
public final class Repairs {
    private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);
    private static final String PASSED = "passed";
    private static final String FAILED = "failed";

    /** An agent of 0.8.0 wrote this for both. */
    private static final String ENDED = "ended";

    /** Stands in the journal until the repair has ended. An agent of 0.8.0 wrote nothing there. */
    private static final String UNFINISHED = "no result";

    private static final String DAMAGED = "no result, since the agent's journal of repairs is damaged";

    /** The journal has the id, then the boot in which the repair began or how it ended, and then its failure. */
    private static final Pattern ENTRY = Pattern.compile("([0-9]{1,18})\n([^\n]+)\n(.*)", Pattern.DOTALL);

    private final HookHost host;
    private final Settings settings;
    private final Path journal;
    private final Path record;
    private Optional<CompletableFuture<Hook.Result>> running = Optional.empty();
    private OptionalLong rebootDueMillis = OptionalLong.empty();
    private CompletableFuture<?> noting = CompletableFuture.completedFuture("");
    private long id;
    private String error = "";

    /** Whether the machine has booted since the repair began. */
    private boolean rebooted;

    /** Whether the journal was damaged, and the servers have not yet said if they await a repair. */
    private boolean damaged;

    /**
     * The configured hook.
     *
     * @param attempts repairs in a row
     * @param reboots whether a repair ends with the next boot, unless the hook's answer says otherwise
     */
    public record Settings(Hook hook, int attempts, boolean reboots) {}

    /** Takes up the repair of the previous agent process. */
    public Repairs(HookHost host, Settings settings) {
        this.host = host;
        this.settings = settings;
        this.journal = lock().resolve("last");
        this.record = lock().resolve("result");
        Matcher last = ENTRY.matcher(read(journal));
        if (last.matches()) {
            id = Long.parseLong(last.group(1));
            resume(last.group(2), last.group(3));
        } else {
            damaged = Files.exists(journal) || Files.exists(record);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException absentOrDamaged) {
            return "";
        }
    }

    private void resume(String state, String failure) {
        switch (state) {
            case PASSED, ENDED -> error = failure;
            case FAILED -> error = failure.isEmpty() ? DAMAGED : failure;
            default -> {
                rebooted = !state.equals(host.bootId());
                if (failure.isEmpty()) {
                    failAfterTheHook(
                            "no result, since it began under an agent of 0.8.0, which kept none across its restart");
                } else {
                    awaitRecord(result -> result);
                }
            }
        }
    }

    private void failAfterTheHook(String failure) {
        awaitRecord(_ -> Hook.Result.of(failure));
    }

    private void awaitRecord(UnaryOperator<Hook.Result> verdict) {
        RepairOrder order = RepairOrder.newBuilder().setId(id).build();
        running = Optional.of(host.submit(
                () -> verdict.apply(settings.hook().recorded(call(order).idempotencyKey(), lock(), record))));
    }

    /** Takes note of what the servers order. After damage to the journal, the first order may have run already, so it fails. */
    void ordered(Optional<RepairOrder> order) {
        if (damaged && order.isPresent()) {
            id = order.get().getId();
            failAfterTheHook(DAMAGED);
        }
        damaged = false;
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
        rebooted = false;
        running = Optional.of(host.submit(() -> {
            // A restored cluster can use an id again.
            Files.deleteIfExists(record);
            note(order.getId(), host.bootId(), UNFINISHED);
            return settings.hook().run(call(order), record);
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
            if (!passesWithABoot(result)) {
                end(result.failure());
            } else if (rebooted) {
                end("");
            } else {
                rebootDueMillis =
                        OptionalLong.of(nowMillis + settings.hook().timeLimit().toMillis());
            }
        });
        if (rebootDueMillis.isPresent() && nowMillis >= rebootDueMillis.getAsLong()) {
            rebootDueMillis = OptionalLong.empty();
            end("the machine did not reboot within "
                    + DurationText.of(settings.hook().timeLimit()));
        }
    }

    /** A shutdown signals the hook that asked for it. A hook whose end nobody saw must have announced its reboot itself. */
    private boolean passesWithABoot(Hook.Result result) {
        JsonNode rebooting = result.answer().path("rebooting");
        return switch (result.end()) {
            case ORDINARY -> result.passed() && rebooting.asBoolean(settings.reboots());
            case SHUTDOWN -> rebooting.asBoolean(settings.reboots());
            case UNKNOWN -> rebooting.asBoolean(false);
        };
    }

    private void end(String failure) {
        LOG.info("Repair {} ended: {}", id, failure.isEmpty() ? "the hook passed" : failure);
        error = failure;
        long ended = id;
        noting = host.submit(() -> {
            note(ended, failure.isEmpty() ? PASSED : FAILED, failure);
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
