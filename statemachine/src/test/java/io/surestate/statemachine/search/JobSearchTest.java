package io.surestate.statemachine.search;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.surestate.api.JobFilters;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.row.IndexRows.Period;
import io.surestate.statemachine.search.JobSearch.Scope;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.InMemoryStateStore;
import io.surestate.statemachine.store.RocksStateStore;
import io.surestate.statemachine.store.SnapshotDirectory;
import io.surestate.statemachine.store.StateStore;
import io.surestate.statemachine.store.StoreBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A search through the indexes finds what a scan of all jobs finds, and reads little else. */
class JobSearchTest {
    private static final int STEPS = 500;
    private static final int SEARCHES = 150;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;

    @TempDir
    private Path directory;

    private static RandomHistory history(StateStore store, long seed) {
        RandomHistory history = new RandomHistory(store, seed);
        IntStream.range(0, STEPS).forEach(step -> history.step());
        return history;
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void itFindsWhatAScanFinds(long seed) {
        RandomHistory history = history(new InMemoryStateStore(), seed);

        assertSearchesAgree(history, history.engine().view());
        assertThat(RandomHistory.finished(history.engine().view()))
                .anyMatch(job -> job.getStatus().getRequeues() > 0)
                .anyMatch(Job::hasElement);
    }

    @Test
    void theIndexesSurviveASnapshotAndAreBuiltIfAnotherServerWroteItLast() {
        RocksStateStore store = RocksStateStore.open(directory.resolve("live"));
        RandomHistory history = history(store, 5);
        history.engine().checkpoint(directory.resolve("snapshot"));
        List<ByteString> lists = listKeys(store);
        history.engine().close();

        SnapshotDirectory.link(directory.resolve("snapshot"), directory.resolve("loaded"));
        try (StateEngine loaded = StateEngine.open(RocksStateStore.open(directory.resolve("loaded")))) {
            assertSearchesAgree(history, loaded.view());
        }

        SnapshotDirectory.link(directory.resolve("snapshot"), directory.resolve("stale"));
        RocksStateStore stale = RocksStateStore.open(directory.resolve("stale"));
        StoreBatch outdated = new StoreBatch();
        lists.stream().skip(lists.size() / 2).forEach(key -> outdated.delete(Family.INDEX, key));
        outdated.put(Family.INDEX, IndexRows.entry(IndexRows.allJobs(), "purged"), ByteString.EMPTY);
        outdated.put(Family.INDEX, IndexRows.REACHED, IndexRows.reached(1));
        stale.write(outdated);
        try (StateEngine rebuilt = StateEngine.open(stale)) {
            assertSearchesAgree(history, rebuilt.view());
            assertThat(listKeys(stale)).isEqualTo(lists);
        }
    }

    private static List<ByteString> listKeys(StateStore store) {
        return RandomHistory.indexKeys(store).stream()
                .filter(key -> !key.startsWith(IndexRows.blocks(ByteString.EMPTY)) && !key.equals(IndexRows.REACHED))
                .toList();
    }

    @Test
    void aLogThatIsReplayedInOneBatchGivesTheSameIndexes() {
        InMemoryStateStore store = new InMemoryStateStore();
        RandomHistory history = history(store, 6);
        InMemoryStateStore replayed = new InMemoryStateStore();

        StateEngine.open(replayed).apply(history.log());

        assertThat(listKeys(replayed)).isNotEmpty().isEqualTo(listKeys(store));
    }

    @Test
    void aPurgedHistoryLeavesNoIndexRows() {
        InMemoryStateStore store = new InMemoryStateStore();
        RandomHistory history = history(store, 7);
        history.cancelAll();
        history.engine().checkpoint(directory.resolve("full"));

        RandomHistory.finished(history.engine().view())
                .forEach(job -> history.purge(history.engine()
                        .view()
                        .history()
                        .records()
                        .jobsAfter("", 10_000)
                        .records()
                        .get(0)));
        history.engine().checkpoint(directory.resolve("empty"));

        assertThat(RandomHistory.indexKeys(store)).containsExactly(IndexRows.REACHED);
    }

    @Test
    void aWindowHasEveryAllocationThatChangedInItOrSpansIt() {
        RandomHistory history = history(new InMemoryStateStore(), 8);
        StateView view = history.engine().view();
        Random random = new Random(8);
        int skipped = 0;
        for (int i = 0; i < SEARCHES; i++) {
            Period window = window(history, random);
            Set<String> visited = new HashSet<>();
            view.history().visitAllocations(window, change -> {
                visited.add(change.getId());
                return true;
            });
            for (String id : view.history().allocations("", 10_000)) {
                var times = view.history().changesOf(id, 100).stream()
                        .mapToLong(Allocation::getChangedMillis)
                        .summaryStatistics();
                assertThat(visited.contains(id) || !new Period(times.getMin(), times.getMax()).overlaps(window))
                        .isTrue();
                skipped += visited.contains(id) ? 0 : 1;
            }
        }
        assertThat(skipped).isPositive();
    }

    @Test
    @Tag("replication")
    @Tag("smoke")
    void itsCostDoesNotGrowWithTheHistoryOrTheQueue() {
        long few = costOfOneUsersDay(20);
        long many = costOfOneUsersDay(200);

        assertThat(many).isLessThanOrEqualTo(few + few / 4);
    }

    /** Each day has 50 jobs of 10 users, of which a tenth stay in the queue. One job of the first day ends on the last. */
    private static long costOfOneUsersDay(int days) {
        AtomicLong rows = new AtomicLong();
        StateEngine engine = StateEngine.open(new Counting(new InMemoryStateStore(), rows, new AtomicLong()));
        apply(engine, 1, Commands.init(), owned("long", "user-3"));
        for (int n = 0; n < days * 50; n++) {
            long time = n * DAY_MILLIS / 50 + 2;
            apply(engine, time, owned("job-" + n, "user-" + n % 10), Commands.cancel(n % 10 == 0 ? "" : "job-" + n));
        }
        apply(engine, days * DAY_MILLIS, Commands.cancel("long"));
        JobFilter day = JobFilter.newBuilder()
                .addOwners("user-3")
                .setStartMillis(10 * DAY_MILLIS)
                .setEndMillis(11 * DAY_MILLIS)
                .build();
        rows.set(0);
        JobSearch search = new JobSearch(engine.view(), day, List.of(), Scope.ALL, Order.NEWEST_FIRST, "");
        List<Job> found = new ArrayList<>();
        while (!search.hasEnded()) {
            search.step().ifPresent(found::add);
            rows.incrementAndGet();
        }
        assertThat(found).hasSize(6).last().extracting(Job::getName).isEqualTo("long");
        return rows.get();
    }

    @ParameterizedTest
    @CsvSource({"'', 6", "vision, 3"})
    void aRareNameCostsTheSameInAnyHistory(String tenant, int matches) {
        JobFilter filter =
                JobFilter.newBuilder().setTenant(tenant).setNamePrefix("old-").build();

        Cost few = costOfSearch(6, 1_000, filter, matches);
        Cost many = costOfSearch(6, 3_000, filter, matches);

        assertThat(many).isEqualTo(few);
    }

    @Test
    void aCommonNameIsFoundBehindOthersWithoutReadingThem() {
        JobFilter filter = JobFilter.newBuilder().setNamePrefix("old-").build();

        assertThat(costOfSearch(2_000, 2_000, filter, 50).jobs()).isLessThan(100);
    }

    @Test
    void aNameOfTheNewestJobsIsFoundWithoutReadingAllItsRows() {
        JobFilter filter = JobFilter.newBuilder().setNamePrefix("new-").build();

        assertThat(costOfSearch(0, 2_000, filter, 50).rows()).isLessThan(200);
    }

    @Test
    void aShortListSkipsMostRowsOfALongOne() {
        JobFilter filter = JobFilter.newBuilder()
                .addOwners("bob")
                .addPhases(JobPhase.JOB_PHASE_CANCELLED)
                .build();

        assertThat(costOfSearch(0, 3_000, filter, 30).rows()).isLessThan(1_000);
    }

    private record Cost(long rows, long jobs) {}

    /**
     * Cancels jobs named old-N and then jobs named new-N, in two tenants by turns, and finds the newest that pass the filter. One in a
     * hundred is bob's.
     */
    private static Cost costOfSearch(int old, int recent, JobFilter filter, int wanted) {
        Counting store = new Counting(new InMemoryStateStore(), new AtomicLong(), new AtomicLong());
        StateEngine engine = StateEngine.open(store);
        apply(engine, 1, Commands.init());
        for (int n = 0; n < old + recent; n++) {
            String name = (n < old ? "old-" : "new-") + n;
            String tenant = RandomHistory.TENANTS.get(n % 2);
            Envelope.Builder submit = owned(name, n % 100 == 0 ? "bob" : "alice").toBuilder();
            submit.getSubmitJobBuilder().getJobBuilder().setTenant(tenant);
            Envelope.Builder cancel = Commands.cancel(name).toBuilder();
            cancel.getCancelJobBuilder().setTenant(tenant);
            apply(engine, n + 2, submit.build(), cancel.build());
        }
        store.rows().set(0);
        store.gets().set(0);
        JobSearch search = new JobSearch(engine.view(), filter, List.of(), Scope.FINISHED, Order.NEWEST_FIRST, "");
        List<Job> found = new ArrayList<>();
        while (!search.hasEnded() && found.size() < 50) {
            search.step().ifPresent(found::add);
        }
        assertThat(found).hasSize(wanted);
        return new Cost(store.rows().get(), store.gets().get());
    }

    private static Envelope owned(String name, String owner) {
        Envelope.Builder command = Commands.submit(name, Commands.gang(1)).toBuilder();
        command.getSubmitJobBuilder().getJobBuilder().setPrincipal(owner);
        return command.build();
    }

    private static void apply(StateEngine engine, long timeMillis, Envelope... commands) {
        LogEntry entry = LogEntry.newBuilder()
                .setFeatureLevel(1)
                .setTimeMillis(timeMillis)
                .addAllCommands(List.of(commands))
                .build();
        engine.apply(List.of(CommittedEntry.of(1, engine.view().revision() + 20, entry)));
    }

    private static void assertSearchesAgree(RandomHistory history, StateView view) {
        List<Job> live = view.state().jobs().stream().map(JobEntry::job).toList();
        List<Job> finished = RandomHistory.finished(view);
        List<Job> all = Stream.concat(live.stream(), finished.stream()).toList();
        Random random = new Random(1);
        int withResults = 0;
        for (int i = 0; i < SEARCHES; i++) {
            JobFilter filter = filter(history, all, random);
            Scope scope = history.pick(List.of(Scope.values()));
            Order order = history.pick(List.of(Order.values()));
            List<String> expected = (scope == Scope.ALL ? all : scope == Scope.LIVE ? live : finished)
                    .stream()
                            .filter(JobFilters.of(filter).and(onNodes(view, filter)))
                            .map(Job::getUid)
                            .sorted(order)
                            .toList();
            assertThat(inPages(view, filter, scope, order, 1 + random.nextInt(40)))
                    .as("%s %s %s", scope, order, filter)
                    .isEqualTo(expected);
            withResults += expected.isEmpty() ? 0 : 1;
        }
        assertThat(withResults).isGreaterThan(SEARCHES / 3);
    }

    private static Predicate<Job> onNodes(StateView view, JobFilter filter) {
        return job -> filter.getNodesCount() == 0
                || Stream.concat(
                                view.history().tasks(job.getUid(), TaskRef.getDefaultInstance(), 1_000).stream(),
                                view.state().job(job.getUid()).stream().flatMap(live -> live.tasks().stream()))
                        .map(Task::getNode)
                        .anyMatch(filter.getNodesList()::contains);
    }

    /** Starts a new search after every few steps, as each page does. */
    private static List<String> inPages(StateView view, JobFilter filter, Scope scope, Order order, int steps) {
        List<String> uids = new ArrayList<>();
        String after = "";
        while (true) {
            JobSearch search = new JobSearch(view, filter, List.of(), scope, order, after);
            for (int step = 0; step < steps && !search.hasEnded(); step++) {
                search.step().ifPresent(job -> uids.add(job.getUid()));
            }
            if (search.hasEnded()) {
                return uids;
            }
            after = search.reached();
            assertThat(JobSearch.isPosition(after)).isTrue();
        }
    }

    private static Period window(RandomHistory history, Random random) {
        long start = random.nextLong(RandomHistory.FIRST_WALL_MILLIS - HOUR_MILLIS, history.lastWallMillis());
        return new Period(start, start + random.nextLong(HOUR_MILLIS));
    }

    private static JobFilter filter(RandomHistory history, List<Job> all, Random random) {
        JobFilter.Builder filter = JobFilter.newBuilder();
        for (int fields = random.nextInt(4); fields > 0; fields--) {
            Job job = history.pick(all);
            Period window = window(history, random);
            switch (random.nextInt(13)) {
                case 0 -> filter.addOwners(history.pick(RandomHistory.OWNERS));
                case 1 -> filter.setTenant(history.pick(RandomHistory.TENANTS));
                case 2 -> filter.addTenants(history.pick(RandomHistory.TENANTS));
                case 3 -> filter.addPartitions(history.pick(List.of("all", "debug", "gpu")));
                case 4 -> filter.addSlurmNames(history.pick(RandomHistory.NAMES));
                case 5 -> filter.addNodes(history.pick(RandomHistory.NODES));
                case 6 -> filter.addPhases(job.getStatus().getPhase()).addPhases(JobPhase.JOB_PHASE_FAILED);
                case 7 ->
                    filter.addUids(job.getUid())
                            .addUids(history.pick(all).getUid())
                            .addUids("17");
                case 8 -> filter.addArrayUids(job.getElement().getArrayUid());
                case 9, 10 -> {
                    int length = job.getName().length();
                    filter.setNamePrefix(job.getName().substring(0, length - random.nextInt(4)));
                }
                default -> filter.setStartMillis(window.fromMillis()).setEndMillis(window.toMillis());
            }
        }
        return filter.build();
    }

    /** Counts the rows that are read, and those of them that are read by their key. */
    private record Counting(StateStore store, AtomicLong rows, AtomicLong gets) implements StateStore {
        @Override
        public Optional<ByteString> get(Family family, ByteString key) {
            rows.incrementAndGet();
            gets.incrementAndGet();
            return store.get(family, key);
        }

        @Override
        public void scan(Family family, ByteString prefix, ByteString from, RowVisitor visitor) {
            store.scan(family, prefix, from, (key, value) -> rows.incrementAndGet() > 0 && visitor.row(key, value));
        }

        @Override
        public void scanBack(Family family, ByteString prefix, ByteString before, RowVisitor visitor) {
            store.scanBack(
                    family, prefix, before, (key, value) -> rows.incrementAndGet() > 0 && visitor.row(key, value));
        }

        @Override
        public ReadSnapshot snapshot() {
            return store.snapshot();
        }

        @Override
        public void write(StoreBatch batch) {
            store.write(batch);
        }

        @Override
        public PendingCheckpoint beginCheckpoint(Path target) {
            return store.beginCheckpoint(target);
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
