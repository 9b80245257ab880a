package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.surestate.testkit.access.RealSlurm;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code accounting-workload} on real Slurm with slurmdbd and on Surestate, and compares their accounts. */
@Tag("slurm")
class AccountingComparisonTest {
    /** Slurm sums up only whole past hours, so its records are moved two hours back. Alice is daemon there, and Bob is nobody. */
    private static final String ON_SLURM = """
            alice() { setpriv --reuid=daemon --regid=daemon --clear-groups "$@"; }
            bob() { setpriv --reuid=nobody --regid=nogroup --clear-groups "$@"; }
            . ./workload
            earlier() { echo "$1 = if($1 between 1 and 4000000000, $1 - 7200, $1)"; }
            mariadb --no-defaults --socket=/run/db.sock slurm_acct_db -e "
                update site_job_table set $(earlier time_submit), $(earlier time_eligible), $(earlier time_start), $(earlier time_end);
                update site_event_table set $(earlier time_start), $(earlier time_end)"
            sacctmgr -i rollup $(date -d '-4 hours' +%FT%H:00:00) $(date +%FT%H:00:00) >&2
            print_reports
            """;

    private static final String ON_SURESTATE = """
            alice() { "$@"; }
            . ./workload
            print_reports
            """;

    /** Surestate does not record these, as the manual's table of differences says. */
    private static final Set<String> UNKNOWN = Set.of("AssocID", "DBIndex", "Flags", "QOSRAW", "SLUID", "SubmitLine");

    /** CPU time is not split, and the usage of a task is recorded when it ends. */
    private static final Set<String> UNKNOWN_ONCE_STARTED = Set.of("SystemCPU", "UserCPU");

    private static final Set<String> UNKNOWN_WHILE_RUNNING = Set.of("TotalCPU");

    private static final Set<String> NEVER_STARTED = Set.of("pending", "cancelled");

    /** These depend neither on times nor on the names of the two sites. */
    private static final Set<String> EQUAL =
            Set.of(("Account AllocCPUS AllocNodes AllocTRES ExitCode JobName NCPUS NNodes Partition QOS "
                            + "ReqCPUFreq ReqCPUFreqGov ReqCPUFreqMax ReqCPUFreqMin ReqCPUS ReqMem ReqNodes ReqTRES Restarts StdIn Suspended Timelimit "
                            + "TimelimitRaw User WCKeyID")
                    .split(" ", -1));

    /** Slurm has no record of elements that were cancelled while queued. */
    private static final String CANCELLED_ELEMENTS = "array_[2-3%1]";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path root;

    private static String version;
    private static Accounts slurm;
    private static Accounts surestate;

    private record Accounts(List<String> lines) {
        List<String> rows() {
            return lines.stream()
                    .filter(line -> line.startsWith("row "))
                    .sorted()
                    .toList();
        }

        Stream<String[]> records(String kind) {
            return lines.stream().map(line -> line.split("\\|", 4)).filter(parts -> parts[0].equals(kind));
        }

        /** Returns the values of fields or totals by their two names. */
        Map<List<String>, String> values(String kind) {
            return records(kind).collect(Collectors.toMap(parts -> List.of(parts[1], parts[2]), parts -> parts[3]));
        }

        /** Sums over the runs that had CPUs, of one user or of all. */
        long sum(String user, ToLongFunction<Run> amount) {
            return lines.stream()
                    .map(line -> line.split("\\|", -1))
                    .filter(parts -> parts[0].equals("run") && (user.isEmpty() || parts[1].equals(user)))
                    .filter(parts -> Character.isDigit(parts[5].charAt(0)))
                    .map(parts -> new Run(Long.parseLong(parts[2]), Long.parseLong(parts[3]), parts[4], parts[5]))
                    .mapToLong(amount)
                    .sum();
        }
    }

    private record Run(long cpus, long cpuSeconds, String eligible, String start) {
        long waitedCpuSeconds() {
            return cpus
                    * Duration.between(LocalDateTime.parse(eligible), LocalDateTime.parse(start))
                            .toSeconds();
        }
    }

    @BeforeAll
    static void runTheWorkloadOnBoth() throws Exception {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (RealSlurm real = new RealSlurm(
                Files.createDirectory(root.resolve("real")),
                "PartitionName=all Nodes=ALL Default=YES\n",
                "sacctmgr -i add account research\nsacctmgr -i add user daemon,nobody account=research\n")) {
            version = real.succeed("sacct --version");
            Path project = project("on-slurm");
            Files.writeString(project.resolve("session"), ON_SLURM);
            real.succeed("cd '%s'; bash -e session >printed".formatted(project));
            slurm = new Accounts(Files.readString(project.resolve("printed"))
                    .replace("|daemon", "|alice")
                    .replace("|nobody", "|bob")
                    .lines()
                    .toList());
        }
        try (SlurmSite site = new SlurmSite(root)) {
            site.startNodes(2);
            surestate = new Accounts(site.run(project("on-surestate"), ON_SURESTATE));
        }
    }

    private static Path project(String name) throws IOException {
        Path project = Files.createDirectory(root.resolve(name));
        Files.setPosixFilePermissions(project, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.copy(Repository.file("testkit/src/test/workflows/accounting-workload"), project.resolve("workload"));
        return project;
    }

    @Test
    void sacctSelectsTheSameRows() {
        assertThat(slurm.rows())
                .contains(
                        "row -S m1 -E m2 -D -T: long COMPLETED m1 m2",
                        "row -S m1 -E m2 -D -s RQ: requeued REQUEUED phase1 phase2",
                        "row -s R: running RUNNING phase3 Unknown");
        Multiset<String> theirs = ImmutableMultiset.copyOf(slurm.rows());
        Multiset<String> ours =
                Multisets.filter(ImmutableMultiset.copyOf(surestate.rows()), row -> !row.contains(CANCELLED_ELEMENTS));
        assertSoftly(softly -> {
            softly.assertThat(Multisets.difference(theirs, ours))
                    .as("only on Slurm")
                    .isEmpty();
            softly.assertThat(Multisets.difference(ours, theirs))
                    .as("only on Surestate")
                    .isEmpty();
        });
    }

    @Test
    void elementsThatWereCancelledWhileQueuedHaveAnEnd() {
        assertThat(surestate.rows())
                .contains("row -S m1 -E m2 -D -s CA: " + CANCELLED_ELEMENTS + " CANCELLED by UID None phase2");
    }

    @Test
    void noFieldThatSlurmFillsIsEmpty() {
        Map<List<String>, String> ours = surestate.values("field");
        Map<List<String>, String> theirs = slurm.values("field");
        assertThat(theirs).containsEntry(List.of("cancelled", "NodeList"), "None assigned");
        assertSoftly(softly -> theirs.forEach((key, value) -> {
            if (EQUAL.contains(key.get(1)) && !isOutdated(key.get(0), key.get(1))) {
                softly.assertThat(ours.get(key)).as("%s", key).isEqualTo(value);
            } else if (!value.isEmpty() && !isUnknown(key.get(0), key.get(1))) {
                softly.assertThat(ours.get(key))
                        .as("%s, where Slurm has %s", key, value)
                        .isNotEmpty();
            } else {
                softly.assertThat(ours.get(key)).as("%s", key).isNotNull();
            }
        }));
    }

    /** Slurm 22.05, which Debian 12 has, still shows the CPUs that a job has only asked for as allocated. */
    private static boolean isOutdated(String job, String field) {
        return version.contains(" 22.05.")
                && NEVER_STARTED.contains(job)
                && Set.of("AllocCPUS", "NCPUS").contains(field);
    }

    private static boolean isUnknown(String job, String field) {
        return UNKNOWN.contains(field)
                || (UNKNOWN_ONCE_STARTED.contains(field) && !NEVER_STARTED.contains(job))
                || (UNKNOWN_WHILE_RUNNING.contains(field) && job.equals("running"));
    }

    /** Slurm updates RawUsage only every five minutes, so it is compared with the total of sreport. Little decays in so short a time. */
    @Test
    void rawUsageIsTheCpuTimeThatWasHeld() {
        long total = Long.parseLong(surestate.values("total").get(List.of("cluster", "")));
        assertThat(surestate.records("share").map(parts -> Long.valueOf(parts[1])))
                .singleElement()
                .satisfies(raw -> assertThat(raw).isCloseTo(total, Percentage.withPercentage(25)));
    }

    /** Surestate counts a run from its allocation, which lies within its wait. Each time is rounded to a second. */
    @Test
    void theTotalsOfSreportDifferAsTheRunTimesDo() {
        Map<List<String>, String> ours = surestate.values("total");
        Map<List<String>, String> theirs = slurm.values("total");
        assertThat(theirs)
                .containsKeys(
                        List.of("cluster", ""), List.of("accounts research", "bob"), List.of("top research", "alice"));
        assertThat(ours).containsOnlyKeys(theirs.keySet());
        theirs.forEach((key, total) -> {
            String user = key.get(1);
            long ofRunTimes = surestate.sum(user, Run::cpuSeconds) - slurm.sum(user, Run::cpuSeconds);
            long rounding = surestate.sum(user, Run::cpus);
            assertThat(Long.parseLong(ours.get(key)) - Long.parseLong(total))
                    .as("%s", key)
                    .isBetween(
                            ofRunTimes - rounding, ofRunTimes + rounding + surestate.sum(user, Run::waitedCpuSeconds));
        });
    }
}
