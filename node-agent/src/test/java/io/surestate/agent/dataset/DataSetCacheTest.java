package io.surestate.agent.dataset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.cache.Space;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.host.Account;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.ExplainedException;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.LauncherScripts;
import io.surestate.agent.launch.TaskView;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.DataSetSize;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies real files with the agent's helper. As root, it reads them as the account nobody. */
@Tag("slow")
class DataSetCacheTest {
    private static final boolean ROOT = Tools.find().privileged();
    private static final Account NOBODY = new Account("nobody", 65_534, 65_534, List.of(65_534L), "/");

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    Path root;

    private Path launcher;
    private TaskView view;
    private DataSetCache cache;

    @BeforeEach
    void open() throws IOException {
        launcher = LauncherScripts.install(root.resolve("lib"));
        view = new TaskView(
                Optional.of(NOBODY).filter(any -> ROOT),
                List.of(root.resolve("hidden")),
                List.of(root.resolve("hidden/own")));
        cache = cacheOf(5 << 20);
        shell("""
                chmod 755 .; mkdir -p model/sub blobs hidden/own cache
                echo config >model/config.json; echo weights >blobs/1; ln -s ../../blobs/1 model/sub/weights
                echo 'echo runs' >'model/a b'; chmod 6755 'model/a b'; echo secret >hidden/key; echo own >hidden/own/file
                for name in a b c; do mkdir $name; head -c 2M /dev/zero >$name/file; done
                """);
    }

    @AfterEach
    void close() throws IOException {
        threads.shutdownNow();
        DurableFiles.removeTree(root.resolve("cache"));
    }

    private DataSetCache cacheOf(long bytes) {
        return new DataSetCache(settings(bytes), threads);
    }

    private DataSetCache.Settings settings(long bytes) {
        return new DataSetCache.Settings(root.resolve("cache"), bytes, launcher, root, Duration.ZERO, () -> {});
    }

    private String shell(String script) {
        Program.Result result = new Program("sh", Program.Bounds.ofSystem(Duration.ofMinutes(1)))
                .run(List.of("-ec", "cd \"$0\"; umask 022; " + script, root.toString()));
        assertThat(result).isInstanceOf(Program.Output.class);
        return ((Program.Output) result).text().strip();
    }

    private String as(long uid, String script) {
        return shell("setpriv --reuid %d --regid 65534 --clear-groups sh -c '%s' 2>&1 || true".formatted(uid, script));
    }

    private static String id(String source) {
        return "%032x".formatted(source.hashCode());
    }

    /** Returns the copy, which stays in use. */
    private Path use(String source) throws IOException {
        return useAll(source).getFirst();
    }

    /** Returns the copies for one task. */
    private List<Path> useAll(String... sources) throws IOException {
        List<String> ids = Stream.of(sources).map(DataSetCacheTest::id).toList();
        ids.forEach(cache::pin);
        List<DataSet> dataSets = Stream.of(sources)
                .map(source -> DataSet.newBuilder()
                        .setPath(root.resolve(source).toString())
                        .setVersion("1")
                        .build())
                .toList();
        List<Copy> copies = cache.obtain(ids, view, dataSets);
        CompletableFuture.allOf(copies.stream().map(copy -> copy.home).toArray(CompletableFuture[]::new))
                .join();
        return copies.stream().map(copy -> copy.home.join().resolve("data")).toList();
    }

    private List<String> listing(Path copy, String format) {
        return shell("cd %s; find . -mindepth 1 -printf '%s\\n' | LC_ALL=C sort".formatted(copy, format))
                .lines()
                .map(String::strip)
                .toList();
    }

    private List<String> refused() {
        return cache.room().getSizesList().stream()
                .filter(size -> size.getRefusals() > 0)
                .map(size -> String.join("+", size.getIdsList()))
                .toList();
    }

    @Test
    void aCopyHasTheFilesBehindLinksOutOfTheSetAndIsMadeOnce() throws IOException {
        Path copy = use("model");
        shell("echo changed >blobs/1");

        assertThat(use("model")).isEqualTo(copy);
        assertThat(listing(copy, "%y %m %P"))
                .containsExactly("d 555 sub", "f 444 config.json", "f 444 sub/weights", "f 555 a b");
        assertThat(copy.resolve("sub/weights")).hasContent("weights");
        assertThat(cache.ids()).containsExactly(id("model"));
        assertThat(copy.resolveSibling("source")).hasContent(root + "/model@1");
    }

    @Test
    void linksHardLinksHolesAndTimesStayAsTheyAre() throws IOException {
        shell("""
                mkdir -p hub/blobs hub/snapshots/1 hub/snapshots/2 hub/empty; cd hub; head -c 3M /dev/urandom >blobs/sum
                for snapshot in snapshots/*; do ln -s ../../blobs/sum $snapshot/weights; done
                ln blobs/sum same; ln -s snapshots/2 latest; ln -s .. blobs/up; ln -s absent broken; ln -s loop loop
                mkfifo pipe; touch "$(printf 'line\\nbreak \\351')" ./-n 0
                echo first >data.mdb; echo middle | dd of=data.mdb bs=1G seek=7 status=none; truncate -s 1T data.mdb
                """);
        Path copy = use("hub");

        String format = "%P %y %l %n %T@";
        assertThat(listing(copy, format)).isEqualTo(listing(root.resolve("hub"), format));
        assertThat(shell("diff -r --no-dereference -x data.mdb -x pipe hub " + copy))
                .isEmpty();
        assertThat(copy.resolve("data.mdb")).hasSize(1L << 40);
        assertThat(shell("cd %s; head -c 6 data.mdb; dd if=data.mdb bs=7 skip=1G count=1 status=none".formatted(copy)))
                .isEqualTo("first\nmiddle");
        assertThat(Long.parseLong(shell("du -sB1 %s | cut -f1".formatted(copy))))
                .isCloseTo(cache.room().getSizes(0).getBytes(), within(64L << 10));
    }

    @Test
    void whatSeveralLinksOutOfTheSetLeadToIsCopiedOnce() throws IOException {
        shell("""
                mkdir -p set/in far/near; head -c 3M /dev/urandom >far/near/blob; echo inner >set/in/file; ln -s ../../set/in far/near/back
                ln -s ../far/near/blob set/1; ln -s "$PWD/far/near/blob" set/2; ln -s ../far/near set/3; ln -s ../far set/4
                ln -s ../far/near/blob set/5; ln -s "$PWD/set/in/file" set/in/absolute; ln -s ../set set/self
                echo above >far/file; echo wrong >set/file; ln -s 3/../file set/through
                """);
        Path copy = use("set");
        shell("mv far far.old; mv set set.old");

        assertThat(listing(copy, "%P %y %l"))
                .containsExactly(
                        "1 f",
                        "2 f",
                        "3 d",
                        "3/back l ../in",
                        "3/blob f",
                        "4 d",
                        "4/file f",
                        "4/near l ../3",
                        "5 l 3/blob",
                        "file f",
                        "in d",
                        "in/absolute l ../in/file",
                        "in/file f",
                        "self l .",
                        "through l 4/file");
        assertThat(shell("cd %s; stat -Lc %%i 1 2 3/blob 4/near/blob 5 | uniq | wc -l; cat through".formatted(copy)))
                .isEqualTo("1\nabove");
    }

    @Test
    void aPathIsCopiedUpToTheLengthThatLinuxAllows() throws IOException {
        String descend = "for n in $(seq 16); do mkdir -p %1$s; cd -P %1$s; done; ".formatted("d".repeat(249));
        try {
            shell("mkdir long; cd long; " + descend + "echo deep >file; ln file same");
            assertThat(shell("cd %s; %s cat same".formatted(use("long"), descend)))
                    .isEqualTo("deep");
            assertThat(use("long")).isDirectory();

            shell("mv long longer; cd longer; " + descend + "touch " + "f".repeat(200));
            assertThatThrownBy(() -> use("longer"))
                    .cause()
                    .satisfies(failure -> assertThat(TaskStates.cut(ExplainedException.explain(failure)))
                            .startsWith(root + "/longer/d")
                            .endsWith("f: too long (expected: a path of at most 4095 bytes in the data set)"));
        } finally {
            shell("rm -rf long longer");
        }
    }

    @Test
    void manyAndLargeFilesArriveWhole() throws IOException {
        cache = cacheOf(16 << 20);
        shell("cd model; touch $(seq 600) ... 'a: b'; head -c 4500000 /dev/urandom >sub/large; mkdir empty");
        shell("cd model; for n in $(seq 150); do mkdir d$n; echo $n >d$n/f; ln d$n/f z$n; done");

        assertThat(shell("diff -r model " + use("model"))).isEmpty();
    }

    @Test
    void aSingleFileKeepsItsName() throws IOException {
        assertThat(use("model/sub/weights").resolve("weights")).hasContent("weights");
    }

    @Test
    void onlyItsAccountReadsACopyAndNotEvenThatChangesIt() throws IOException {
        assumeTrue(ROOT, "only root can read as another account");
        Path copy = use("model");

        assertThat(as(NOBODY.uid(), "cat " + copy + "/config.json")).isEqualTo("config");
        assertThat(as(1, "cat " + copy + "/config.json")).contains("Permission denied");
        assertThat(as(NOBODY.uid(), "cd " + copy + "; chmod u+w . config.json; touch new ../new; mv ../data ../old")
                        .lines())
                .hasSize(5)
                .allMatch(line -> line.matches(".*(not permitted|Permission denied)"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    chmod 0 blobs/1                    | model/sub/weights: Permission denied
                    chmod 444 model/sub                | model/sub: Permission denied
                    rm blobs/1                         | weights: a link out of the data set that leads nowhere
                    ln -s ../hidden/key model/key      | model/key: hidden from tasks
                    ln -s /proc/self/environ model/env | model/env: hidden from tasks
                    mkfifo pipe; ln -s ../pipe model   | model/pipe: a special file
                    ln -s ../.. model/sub/up           | model/sub/up: a link to a directory above the data set
                    mkdir -p model/$(seq -s/ 64)       | 63/64: too deep
                    find model ! -type d -delete       | model: has no files
                    echo - $PWD/model/sub nfs >mounts  | model/sub is not mounted
                    head -c 6M /dev/zero >model/large  | too large: 7Mi in 6 files (expected: at most 5Mi
                    """)
    void aSourceThatCannotBeCopiedWholeLeavesNothing(String change, String reason) {
        shell(change);

        assertThatThrownBy(() -> use("model")).hasMessageContaining(reason);
        assertThat(root.resolve("cache")).isEmptyDirectory();
        assertThat(cache.ids()).isEmpty();
        shell("chmod 755 model/sub");
    }

    @Test
    void anEmptyCopyOfAnEarlierReleaseIsMadeAgain() throws IOException {
        Path copy = use("a");
        shell("chmod u+w %1$s; rm -f %1$s/file".formatted(copy));

        assertThat(use("a").resolve("file")).hasSize(2 << 20);
    }

    @Test
    void aLinkIntoTheMountsOfAnotherTaskIsRefused() throws Exception {
        assumeTrue(ROOT, "only root can mount");
        Process other = new ProcessBuilder("unshare", "-m", "sh", "-c", """
                        mount -t tmpfs none blobs; echo private >blobs/1
                        exec setpriv --reuid 65534 --regid 65534 --clear-groups sh -c 'echo up; read -r end'
                        """)
                .directory(root.toFile())
                .start();
        try {
            assertThat(other.inputReader().readLine()).isEqualTo("up");
            shell("ln -s /proc/%d/cwd/blobs/1 model/other".formatted(other.pid()));

            assertThatThrownBy(() -> use("model")).hasMessageContaining("model/other: replaced, or among the mounts");
        } finally {
            other.destroyForcibly();
        }
    }

    @Test
    void aShownDirectoryBelowAHiddenOneIsCopied() throws IOException {
        assertThat(use("hidden/own").resolve("file")).hasContent("own");
    }

    /** The last file grows after the measurement, so the copy stops there until it gets more room. */
    private Path copyWithPause(String meanwhile) throws IOException {
        shell("echo last >model/z");
        try (Source source = new Source(settings(0), view, root.resolve("model").toString())) {
            assertThat(source.measure()).isEqualTo(new Space(6 * 4096, 6));
            shell("head -c 1M /dev/urandom >model/z");
            var _ = source.copyTo(
                    root.resolve("cache"),
                    needed -> {
                        shell(meanwhile);
                        return needed;
                    },
                    written -> {});
            return root.resolve("cache/data");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo more >>blobs/1",
                "touch model/new",
                "touch model/zz",
                "rm model/config.json",
                "rm model/z",
                "truncate -s 1 model/z",
                "ln -sf ../config.json model/sub/weights",
                "cp -p blobs/1 old; echo WEIGHTS >blobs/1; touch -r old blobs/1",
                "cp -p model/z old; echo 2 | dd of=model/z conv=notrunc; touch -r old model/z"
            })
    void aSourceThatChangesMeanwhileIsRefused(String change) {
        assertThatThrownBy(() -> copyWithPause(change)).hasMessageContaining("changed during the copy");
    }

    /** A client's cache makes a source look the same when it was last written before the measurement. */
    @Test
    void aSourceThatDiffersFromItsMeasurementIsCopiedAsItIs() throws IOException {
        assertThat(shell("diff -r model " + copyWithPause("true"))).isEmpty();
    }

    @Test
    void theAccountCannotReachACopyThatIsUnderWay() throws IOException {
        assumeTrue(ROOT, "only root can read as another account");
        var _ = copyWithPause("""
                helper=$(ls -l /proc/[0-9]*/fd/* 2>/dev/null | sed -n "s#.* /proc/\\([0-9]*\\)/fd/.* $0/cache/data\\$#\\1#p")
                setpriv --reuid 65534 --regid 65534 --clear-groups sh -c \\
                  "kill -0 $helper; ls /proc/$helper/fd/; ls cache/data" 2>tries || true
                """);

        assertThat(shell("grep . tries").lines())
                .hasSize(3)
                .allMatch(line -> line.matches(".*(not permitted|Permission denied)"));
    }

    @Test
    void aDiskWithoutInodesEvictsUnusedCopiesOnlyIfThatHelps() throws IOException {
        assumeTrue(ROOT, "only root can mount");
        shell("""
                mount -t tmpfs -o nr_inodes=1000 tmpfs cache; mkdir few many; touch few/file
                touch $(seq -f a/%g 400) $(seq -f b/%g 400) $(seq -f many/%g 1000)
                """);
        cache = cacheOf(5 << 20);
        Path unused = use("few");
        cache.release(id("few"));
        Path first = use("a");

        assertThatThrownBy(() -> use("many")).hasMessageContaining("1001 files (expected: at most 744 files");
        assertThatThrownBy(() -> use("b")).hasMessageContaining("no room for 3Mi in 402 files");
        assertThat(unused).isDirectory();
        cache.release(id("a"));
        assertThat(use("b")).isDirectory();
        assertThat(first).doesNotExist();
    }

    @Test
    void theCacheLeavesMoreFreeThanAKubeletDemands() throws IOException {
        assumeTrue(ROOT, "only root can mount");
        shell("mount -t tmpfs -o size=1T tmpfs cache");

        assertThat(cacheOf(1L << 40).room().getBytes()).isEqualTo(896L << 30);
    }

    @Test
    void anAccountThatHasLostItsAccessFailsTheCheck() throws IOException {
        String source = root.resolve("model").toString();
        cache.check(view, source, new CompletableFuture<>());
        shell("chmod 0 model");

        assertThatThrownBy(() -> cache.check(view, source, new CompletableFuture<>()))
                .hasMessageContaining("Permission denied");
        shell("chmod 755 model");
    }

    @Test
    void onlyAnUnusedCopyMakesRoomAndTheLastReleasedStays() throws IOException {
        Path first = use("a");
        Path second = use("b");
        assertThatThrownBy(() -> use("c")).hasMessageContaining("no room for 3Mi in 2 files");
        shell("touch -d yesterday cache/*/used");
        cache.release(id("b"));
        shell("touch -d '1 hour ago' " + second.resolveSibling("used"));
        cache.release(id("a"));

        assertThat(use("c")).isDirectory();
        assertThat(first).isDirectory();
        assertThat(second).doesNotExist();
    }

    @Test
    void nothingIsEvictedForACopyThatCannotFit() throws IOException {
        shell("head -c 4M /dev/zero >c/file");
        use("a");
        Path unused = use("b");
        cache.release(id("b"));

        assertThatThrownBy(() -> use("c")).hasMessageContaining("no room");
        assertThat(unused).isDirectory();
    }

    @Test
    void nothingIsEvictedForASourceWithAnUnreadableFile() throws IOException {
        shell("head -c 4M /dev/zero >c/file; touch c/z; chmod 0 c/z");
        Path unused = use("a");
        cache.release(id("a"));

        assertThatThrownBy(() -> use("c")).hasMessageContaining("c/z: Permission denied");
        assertThat(unused).isDirectory();
    }

    @Test
    void nothingIsEvictedForDataSetsThatFitOnlyOneByOne() throws IOException {
        shell("head -c 4M /dev/zero >c/file");
        Path unused = use("a");
        cache.release(id("a"));

        assertThatThrownBy(() -> useAll("c", "b")).hasMessageContaining("too large: 7Mi in 4 files with the task's");
        assertThat(unused).isDirectory();
        List.of("b", "c").forEach(source -> cache.release(id(source)));
        cache.maintain();
        assertThat(refused()).containsExactly(id("b") + "+" + id("c"));
    }

    @Test
    void aRefusalIsReportedUntilThereIsRoom() throws IOException {
        use("a");
        use("b");
        assertThatThrownBy(() -> use("c")).hasCauseInstanceOf(NoRoomException.class);
        cache.release(id("c"));
        cache.maintain();
        assertThat(refused()).containsExactly(id("c"));
        assertThat(cache.room().getSizesList())
                .extracting(DataSetSize::getBytes)
                .containsOnly((2L << 20) + 4096);

        cache.release(id("a"));
        cache.maintain();

        assertThat(refused()).isEmpty();
        assertThat(cache.ids()).containsExactly(id("a"), id("b"));
    }

    @Test
    void aCopyThatAPowerCutMayHaveTornIsMadeAgain() throws IOException {
        Path synced = use("a");
        cache.sync();
        Path torn = use("b");
        shell("""
                for mark in cache/*/unsynced; do echo 'an earlier boot' >$mark; done
                chmod u+w %1$s/file; : >%1$s/file; rm -r a
                """.formatted(torn));
        cache = cacheOf(5 << 20);

        assertThat(use("b").resolve("file")).hasSize(2 << 20);
        assertThat(use("a")).isEqualTo(synced);
    }

    @Test
    void aCopyOfTheLastReleaseIsUsedAndEvicted() throws IOException {
        Path home = root.resolve("cache").resolve(id("a") + (ROOT ? "-65534" : "-agent"));
        shell("mkdir %1$s; mv a %1$s/data; touch %1$s/used; printf 2109440 >%1$s/size".formatted(home));

        assertThat(use("a")).isEqualTo(home.resolve("data"));
        cache.release(id("a"));
        useAll("b", "c");
        assertThat(home).doesNotExist();
    }

    @Test
    void aDiskThatOthersFillEvictsOnlyUnusedCopies() throws IOException {
        assumeTrue(ROOT, "only root can mount");
        shell("mount -t tmpfs -o size=40m tmpfs cache");
        Path used = use("a");
        Path unused = use("b");
        cache.release(id("b"));
        cache.maintain();
        assertThat(unused).isDirectory();

        shell("head -c 30M /dev/zero >cache/other");
        cache.maintain();

        assertThat(used).isDirectory();
        assertThat(cache.ids()).containsExactly(id("a"));
    }

    @Test
    void theNextAgentFindsTheCopiesAndDeletesWhatIsIncomplete() throws IOException {
        Path copy = use("a");
        shell("mkdir -p cache/old.1.new/data; rm -r a");
        cache = cacheOf(5 << 20);
        cache.maintain();

        assertThat(cache.ids()).containsExactly(id("a"));
        assertThat(root.resolve("cache").toFile().list()).hasSize(1);
        assertThat(use("a")).isEqualTo(copy);
    }
}
