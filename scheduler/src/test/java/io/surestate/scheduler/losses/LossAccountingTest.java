package io.surestate.scheduler.losses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.surestate.api.v1.Loss;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.LossShare;
import io.surestate.api.v1.LossStatement;
import io.surestate.api.v1.NodeCapacity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares random histories with a count of each second. */
class LossAccountingTest {
    private static final int SECONDS = 60;
    private static final List<LossCause> OF_HOLDERS = List.of(
            LossCause.LOSS_CAUSE_WORK,
            LossCause.LOSS_CAUSE_START_UP,
            LossCause.LOSS_CAUSE_STALL,
            LossCause.LOSS_CAUSE_LOST_WORK,
            LossCause.LOSS_CAUSE_SPARE);

    private final Map<String, NodeTimeline> nodes = new TreeMap<>();
    private final List<Demand.Wait> waits = new ArrayList<>();
    private final Map<LossCause, Long> expected = new EnumMap<>(LossCause.class);
    private final Map<String, Long> heldByTenant = new HashMap<>(Map.of("a", 0L, "b", 0L));
    private long capacity;

    /** Returns the period of the statement. */
    private int[] generate(long seed) {
        Random random = new Random(seed);
        nodes.clear();
        waits.clear();
        expected.clear();
        heldByTenant.replaceAll((tenant, held) -> 0L);
        capacity = 0;
        int[] window = span(random);
        for (int job = random.nextInt(5); job > 0; job--) {
            int[] span = span(random);
            waits.add(new Demand.Wait(1_000L * span[0], 1_000L * span[1], new Owner("a", "w" + job, "w" + job)));
        }
        IntStream.range(0, 3).forEach(node -> addNode("n" + node, random, window));
        return window;
    }

    private static int[] span(Random random) {
        int from = random.nextInt(SECONDS);
        return new int[] {from, from + 1 + random.nextInt(SECONDS - from)};
    }

    private void addNode(String name, Random random, int[] window) {
        NodeTimeline node = new NodeTimeline();
        nodes.put(name, node);
        int[] reserved = span(random);
        node.holdBack(1_000L * reserved[0], 1_000L * reserved[1]);
        List<NodeTimeline.Use> uses = new ArrayList<>();
        for (int job = random.nextInt(5); job > 0; job--) {
            int[] span = span(random);
            Owner owner = new Owner(random.nextBoolean() ? "a" : "b", "j" + job, "j" + job);
            uses.add(new NodeTimeline.Use(
                    1_000L * span[0], 1_000L * span[1], 1_000, OF_HOLDERS.get(random.nextInt(5)), owner, false));
        }
        uses.forEach(node::add);
        NodeCapacity now = NodeCapacity.getDefaultInstance();
        for (int second = 0; second < SECONDS; second++) {
            if (second == 0 || random.nextInt(10) == 0) {
                int devices = 4 + random.nextInt(5);
                now = NodeCapacity.newBuilder()
                        .setDevicesMilli(1_000L * devices)
                        .setUsableMilli(1_000L * random.nextInt(devices + 1))
                        .setOff(random.nextInt(5) == 0)
                        .build();
                node.setCapacity(1_000L * second, now);
            }
            if (second >= window[0] && second < window[1]) {
                count(1_000L * second, now, uses, second >= reserved[0] && second < reserved[1]);
            }
        }
    }

    private void count(long time, NodeCapacity now, List<NodeTimeline.Use> uses, boolean reserved) {
        Deque<NodeTimeline.Use> holders = new ArrayDeque<>(uses.stream()
                .filter(use -> use.from() <= time && time < use.to())
                .toList());
        long broken = (now.getDevicesMilli() - now.getUsableMilli()) / 1_000;
        for (int device = 0; device < now.getDevicesMilli() / 1_000; device++) {
            LossCause cause = waits.stream().anyMatch(wait -> wait.from() <= time && time < wait.to())
                    ? LossCause.LOSS_CAUSE_FREE_WHILE_WAITING
                    : LossCause.LOSS_CAUSE_NO_DEMAND;
            if (!holders.isEmpty()) {
                heldByTenant.merge(holders.getFirst().owner().tenant(), 1L, Long::sum);
                cause = holders.removeFirst().cause();
            } else if (now.getOff()) {
                cause = LossCause.LOSS_CAUSE_SWITCHED_OFF;
            } else if (broken-- > 0) {
                cause = LossCause.LOSS_CAUSE_DOWN;
            } else if (reserved) {
                cause = LossCause.LOSS_CAUSE_HELD_BACK;
            }
            expected.merge(cause, 1L, Long::sum);
            capacity++;
        }
    }

    private LossStatement statement(int[] window, String tenant) {
        LossTally tally = new LossTally(tenant);
        LossAccounting.divide(
                nodes, new Demand(waits), new LossAccounting.Window(1_000L * window[0], 1_000L * window[1]), tally);
        return tally.statement(0, 0, 1_000).build();
    }

    private static long seconds(List<LossShare> shares) {
        return Math.round(
                3_600 * shares.stream().mapToDouble(LossShare::getDeviceHours).sum());
    }

    @Property
    void eachDeviceSecondHasOneCauseThatLeadsToItsNodesAndJobs(@ForAll long seed) {
        LossStatement statement = statement(generate(seed), "");

        assertThat(3_600 * statement.getCapacityDeviceHours()).isCloseTo((double) capacity, within(1e-6));
        for (Loss loss : statement.getCausesList()) {
            long seconds = expected.getOrDefault(loss.getCause(), 0L);
            assertThat(3_600 * loss.getDeviceHours())
                    .as("%s", loss.getCause())
                    .isCloseTo((double) seconds, within(1e-6));
            assertThat(seconds(loss.getNodesList())).isEqualTo(seconds);
            boolean hasJobs =
                    OF_HOLDERS.contains(loss.getCause()) || loss.getCause() == LossCause.LOSS_CAUSE_FREE_WHILE_WAITING;
            assertThat(seconds(loss.getJobsList())).isEqualTo(hasJobs ? seconds : 0);
        }
    }

    @Property
    void aTenantSeesOnlyWhatItHeld(@ForAll long seed) {
        LossStatement statement = statement(generate(seed), "b");

        assertThat(Math.round(3_600 * statement.getCapacityDeviceHours())).isEqualTo(heldByTenant.get("b"));
        assertThat(statement.getCausesList())
                .flatExtracting(Loss::getJobsList)
                .allMatch(job -> job.getTenant().equals("b"));
    }

    @Property
    void causesAddUpToCapacityWhenMoreIsHeldThanExists(@ForAll long seed) {
        int[] window = generate(seed);
        nodes.values()
                .forEach(node -> node.add(new NodeTimeline.Use(
                        5_000,
                        40_000,
                        7_500,
                        LossCause.LOSS_CAUSE_START_UP,
                        new Owner("a", "next", "next"),
                        seed % 2 == 0)));

        assertThat(3_600 * statement(window, "").getCapacityDeviceHours()).isCloseTo((double) capacity, within(1e-6));
    }
}
