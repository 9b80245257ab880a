package io.surestate.agent.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.fake.SimulatedDriver;
import io.surestate.agent.fake.TaskScript;
import io.surestate.agent.host.Tools;
import io.surestate.agent.oci.ImageCache;
import io.surestate.agent.oci.ImageException;
import io.surestate.agent.oci.ImageUnpacker;
import io.surestate.agent.oci.Layouts;
import io.surestate.agent.oci.RootFs;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.agent.supervision.RealProcesses;
import io.surestate.api.ImageReference;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.SecretValues;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pulls with the real skopeo, from a real registry and from one that misbehaves. */
@Tag("agent")
class ImagePullsTest {
    @TempDir
    static Path shared;

    private static LocalRegistry registry;
    private static SSLContext tls;

    private final ExecutorService workers = Executors.newCachedThreadPool();

    @TempDir
    Path directory;

    private ImagePulls pulls;
    private int layouts;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        for (String tool : List.of("skopeo", "docker-registry", "openssl")) {
            assumeTrue(Tools.path(tool).isPresent(), "needs " + tool);
        }
        registry = new LocalRegistry(shared.resolve("registry"));
        tls = registry.tls();
    }

    @AfterAll
    static void stop() {
        if (registry != null) {
            registry.close();
        }
    }

    @BeforeEach
    void configure() {
        configure(List.of("*"), Map.of(), List.of(), Duration.ofMinutes(2), 1 << 30);
    }

    @AfterEach
    void end() {
        workers.shutdownNow();
    }

    private void configure(
            List<String> allow, Map<String, List<String>> mirrors, List<String> insecure, Duration stall, long cache) {
        RegistryPolicy policy =
                new RegistryPolicy(allow, mirrors, insecure, registry.certDir().toString(), "", stall);
        pulls = new ImagePulls(
                new RegistryImages(
                        policy,
                        new ImageCache(directory.resolve("cache"), cache, Set::of),
                        new ImageUnpacker(false, 4 << 20)),
                workers);
    }

    private Layouts layout() throws IOException {
        return new Layouts(Files.createDirectories(directory.resolve("layout-" + ++layouts)));
    }

    private String push(Layouts layout, String name) throws IOException {
        String digest = layout.tagged("image");
        registry.push(directory.resolve("layout-" + layouts), name);
        return digest;
    }

    private static Layouts.Layer file(String name, String content) throws IOException {
        return new Layouts.Layer().file(name, content);
    }

    private static Layouts.Layer noise(int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random().nextBytes(content);
        return new Layouts.Layer().program("noise", content);
    }

    private static DesiredTask.Builder task(int number, String image) {
        DesiredTask.Builder task = Tasks.shell(number, "true").toBuilder().setTenant("ml");
        task.getGroupBuilder().setImage(image);
        return withPassword(task, LocalRegistry.PASSWORD);
    }

    private static DesiredTask.Builder withPassword(DesiredTask.Builder task, String password) {
        return withSecret(task, Map.of("username", LocalRegistry.USER, "password", password));
    }

    private static DesiredTask.Builder withSecret(DesiredTask.Builder task, Map<String, String> values) {
        task.getGroupBuilder().clearImagePullSecrets().addImagePullSecrets("login");
        SecretValues.Builder secret = task.clearSecrets().addSecretsBuilder().setName("login");
        values.forEach((key, value) -> secret.addValuesBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value)));
        return task;
    }

    @Test
    void aStepPullsWithTheSecretsThatItsTaskStartedWith() throws IOException {
        String digest = push(layout().with(file("f", "")), "step:1");
        ImageReference image = ImageReference.parse(registry.host() + "/step:1").orElseThrow();
        DesiredTask started = task(1, "").build();
        DesiredTask running = started.toBuilder().clearSecrets().build();
        assertThatThrownBy(() -> pulls.pullForStep(running, image)).hasMessageContaining("lost in a restart");

        assertThat(pulls.prepare(started)).isEqualTo(Preparation.READY);
        RootFs root = await().until(() -> pulls.pullForStep(running, image), Optional::isPresent)
                .orElseThrow();

        assertThat(root.digest()).isEqualTo(digest);
        assertThat(pulls.resolutions()).isEmpty();
    }

    @Test
    void takesThePasswordOfADockerConfigurationAndRunsNoHelper() throws IOException {
        push(layout().with(file("f", "")), "docker:1");
        String image = registry.host() + "/docker:1";
        String config =
                "{\"credsStore\":\"absent\",\"auths\":{\"https://%s/v1/\":{\"username\":\"%s\",\"password\":\"%s\"}}}"
                        .formatted(registry.host(), LocalRegistry.USER, LocalRegistry.PASSWORD);
        assertThat(pulled(withSecret(task(1, image), Map.of(".dockerconfigjson", config)))
                        .directory())
                .isDirectory();
        refused(withSecret(task(2, image), Map.of("value", "hunter2")), "secret login has no credentials");
        String unencoded = "{\"auths\":{\"%s\":{\"auth\":\"ada:hunter2\"}}}".formatted(registry.host());
        refused(withSecret(task(3, image), Map.of("value", unencoded)), "secret login has a malformed auth");
    }

    /** The first is what {@code az acr login} leaves: a user of zeros without a password. */
    @ParameterizedTest
    @CsvSource({"MDAwMDAwMDAtMDAwMC0wMDAwLTAwMDAtMDAwMDAwMDAwMDAwOg==", "''"})
    void takesTheIdentityTokenOfADockerConfiguration(String auth) throws IOException {
        String digest = layout().with(file("f", "")).tagged("image");
        try (FaultyRegistry azure = new FaultyRegistry(directory.resolve("layout-1"), digest, tls)) {
            azure.identityToken = "refresh-me";
            configure(List.of("*"), Map.of(), List.of(azure.host()), Duration.ofMinutes(2), 1 << 30);
            String config =
                    "{\"auths\":{\"%s\":{\"auth\":\"%s\",\"identitytoken\":\"%%s\"}}}".formatted(azure.host(), auth);
            String image = azure.host() + "/x@" + digest;

            refused(
                    withSecret(task(1, image), Map.of("value", config.formatted("expired"))),
                    "valid credentials in imagePullSecrets");
            assertThat(pulled(withSecret(task(2, image), Map.of("value", config.formatted("refresh-me"))))
                            .directory())
                    .isDirectory();
        }
    }

    /** Plays the servers, which decide on the first digest that is reported. */
    private void awaitReady(DesiredTask.Builder... tasks) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    pulls.maintain();
                    boolean all = true;
                    for (DesiredTask.Builder task : tasks) {
                        pulls.resolutions().stream()
                                .filter(found -> found.getAllocationId()
                                        .equals(task.getAllocation().getId()))
                                .forEach(found -> task.addImages(found.getImage()));
                        all &= !(pulls.prepare(task.build()) instanceof Preparation.Waiting);
                    }
                    return all;
                });
    }

    private RootFs pulled(DesiredTask.Builder task) throws ImageException {
        awaitReady(task);
        if (pulls.prepare(task.build()) instanceof Preparation.Failed failed) {
            throw new ImageException(failed.reason());
        }
        return pulls.require(task.getAllocation().getId(), task.getGroup().getImage());
    }

    private void release(int number) {
        TaskRunner runner = new TaskRunner(new SimulatedDriver(task -> new TaskScript.Run(0, 0, 0)), List.of(pulls));
        runner.start(Tasks.shell(number, "true"), task -> false);
        runner.stop("a-" + number, 0);
        runner.poll(0);
    }

    private void refused(DesiredTask.Builder task, String reason) {
        assertThatThrownBy(() -> pulled(task))
                .isInstanceOf(ImageException.class)
                .hasMessageContaining(reason);
    }

    private List<String> inCache() {
        String[] names = directory.resolve("cache").toFile().list();
        return names == null ? List.of() : List.of(names);
    }

    @Test
    void pullsThisPlatformsImageWithGzipAndZstdLayers() throws IOException {
        String digest =
                layout().with(file("gzip", "1")).withZstd(file("zstd", "2")).taggedWithIndex("image");
        registry.push(directory.resolve("layout-1"), "multi:1");
        RootFs image = pulled(task(1, registry.host() + "/multi:1"));
        assertThat(image.digest()).isEqualTo(digest);
        assertThat(image.directory().toFile().list()).containsExactlyInAnyOrder("gzip", "zstd");
        pulls.maintain();
        assertThat(pulls.report().getCachedList()).containsExactly(registry.host() + "/multi:1");
    }

    @Test
    void fetchesALayerOnceForAllTasksAndImages() throws IOException {
        Layouts.Layer base = noise(100_000);
        push(layout().with(base).with(file("which", "a")), "once:a");
        push(layout().with(base).with(file("which", "b")), "once:b");
        Map<String, Long> before = registry.downloads();
        awaitReady(IntStream.range(0, 12)
                .mapToObj(number -> task(number, registry.host() + "/once:" + "ab".charAt(number % 2))
                        .setTenant("tenant-" + number % 3))
                .toArray(DesiredTask.Builder[]::new));
        assertThat(pulls.require("a-1", registry.host() + "/once:b").directory().resolve("which"))
                .hasContent("b");
        Map<String, Long> after = new HashMap<>(registry.downloads());
        after.keySet().removeAll(before.keySet());
        // Three layers and two configurations.
        assertThat(after.values()).containsExactly(1L, 1L, 1L, 1L, 1L);
    }

    @Test
    void readsAManifestOnceBeforeTheCopy() throws IOException {
        String digest = push(layout().with(file("f", "counted")), "counted:1");
        pulled(task(1, registry.host() + "/counted:1"));
        assertThat(registry.manifestDownloads("counted")).isEqualTo(Map.of("1", 1L, digest, 1L));
    }

    @Test
    void fetchesAnIndexOnceForEachTenant() throws IOException {
        String index = layout().with(file("f", "indexed")).taggedWithIndex("image");
        registry.push(directory.resolve("layout-1"), "indexed:1");
        pulled(task(1, registry.host() + "/indexed:1"));
        Map<String, Long> first = new HashMap<>(registry.manifestDownloads("indexed"));
        assertThat(first).containsEntry("1", 1L).doesNotContainKey(index);
        assertThat(first.values()).containsExactlyInAnyOrder(1L, 2L);

        pulled(task(2, registry.host() + "/indexed@" + index).setTenant("other"));
        first.put(index, 1L);
        assertThat(registry.manifestDownloads("indexed")).isEqualTo(first);
    }

    @Test
    void anotherTenantsLookupOfATagProvesNoAccess() throws IOException {
        String digest = push(layout().with(file("f", "looked up")), "looked:1");
        pulled(task(1, registry.host() + "/looked:1"));
        // This lookup leaves a manifest that no pull needs, since the image is cached.
        pulled(task(2, registry.host() + "/looked:1"));
        refused(
                withPassword(task(3, registry.host() + "/looked@" + digest).setTenant("other"), "guess"),
                "access denied");
    }

    @Test
    void aJobKeepsItsDigestWhenTheTagMoves() throws IOException {
        String reference = registry.host() + "/moving:latest";
        String first = push(layout().with(file("version", "1")), "moving:latest");
        push(layout().with(file("version", "2")), "moving:latest");
        DesiredTask.Builder retry = task(1, reference);
        retry.addImagesBuilder().setReference(reference).setDigest(first);
        assertThat(pulled(retry).directory().resolve("version")).hasContent("1");
        assertThat(pulled(task(2, reference)).directory().resolve("version")).hasContent("2");
    }

    @Test
    void aCachedImageIsNotGivenToATenantWithoutCredentials() throws IOException {
        String reference = registry.host() + "/private@" + push(layout().with(file("f", "private")), "private:1");
        assertThat(pulled(task(1, reference)).directory()).isDirectory();
        refused(withPassword(task(2, reference).setTenant("other"), "guess"), "access denied");
    }

    @Test
    void namesWhatIsMissingForbiddenOrUntrusted() throws IOException {
        refused(task(1, registry.host() + "/absent:1"), "manifest unknown");
        configure(List.of(registry.host() + "/team"), Map.of(), List.of(), Duration.ofMinutes(2), 1 << 30);
        refused(task(2, registry.host() + "/teammate/x"), "not allowed on this node");
        Path certificate = registry.certDir().resolve("ca.crt");
        Path aside = Files.move(certificate, directory.resolve("aside"));
        try {
            refused(task(3, registry.host() + "/team/x"), "containers.certDir");
        } finally {
            Files.move(aside, certificate);
        }
        assertThat(inCache()).isEmpty();
    }

    @Test
    void triesMirrorsInOrder() throws IOException {
        String digest = layout().with(file("from", "mirror")).tagged("image");
        try (FaultyRegistry broken = new FaultyRegistry(directory.resolve("layout-1"), digest, tls);
                FaultyRegistry good = new FaultyRegistry(directory.resolve("layout-1"), digest, tls)) {
            broken.fault = FaultyRegistry.Fault.WRONG_LAYER;
            List<String> hosts = List.of(broken.host(), good.host());
            configure(List.of("*"), Map.of(registry.host(), hosts), hosts, Duration.ofMinutes(2), 1 << 30);
            assertThat(pulled(task(1, registry.host() + "/mirrored:1"))
                            .directory()
                            .resolve("from"))
                    .hasContent("mirror");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "RATE_LIMIT, 120, rate limit reached",
        "SILENT, 2, no answer within 2s",
        "STALLED_LAYER, 10, 'stalled, no data for 10s'",
        "WRONG_LAYER, 120, Digest did not match",
        "WRONG_MANIFEST, 120, sent a manifest with the digest"
    })
    void aFaultGivesAReasonAndLeavesNothing(FaultyRegistry.Fault fault, int stallSeconds, String reason)
            throws IOException {
        String digest = layout().with(noise(100_000)).tagged("image");
        try (FaultyRegistry faulty = new FaultyRegistry(directory.resolve("layout-1"), digest, tls)) {
            faulty.fault = fault;
            configure(List.of("*"), Map.of(), List.of(faulty.host()), Duration.ofSeconds(stallSeconds), 1 << 30);
            refused(task(1, faulty.host() + "/x@" + digest), reason);
            assertThat(inCache()).isEmpty();
        }
    }

    @Test
    void showsProgressAndCancelsAPullThatNobodyWaitsFor() throws IOException {
        String digest = layout().with(noise(2_000_000)).tagged("image");
        try (FaultyRegistry faulty = new FaultyRegistry(directory.resolve("layout-1"), digest, tls)) {
            faulty.fault = FaultyRegistry.Fault.STALLED_LAYER;
            configure(List.of("*"), Map.of(), List.of(faulty.host()), Duration.ofHours(1), 1 << 30);
            assertThat(pulls.prepare(task(1, faulty.host() + "/x@" + digest).build()))
                    .isInstanceOf(Preparation.Waiting.class);
            await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
                pulls.maintain();
                assertThat(pulls.report().getPulls(0).getDoneBytes()).isBetween(900_000L, 1_100_000L);
            });
            assertThat(pulls.report().getPulls(0).getTotalBytes()).isBetween(2_000_000L, 2_100_000L);
            release(1);
            await().atMost(Duration.ofMinutes(2)).until(() -> inCache().isEmpty());
        }
    }

    @Test
    void refusesAnImageThatIsOrBecomesTooLarge() throws IOException {
        push(layout().with(noise(5 << 20)), "large:1");
        refused(task(1, registry.host() + "/large:1"), "containers.imageSize");
        push(layout().with(file("zeros", "\0".repeat(5 << 20))), "bomb:1");
        refused(task(2, registry.host() + "/bomb:1"), "(expected: at most");
        assertThat(inCache()).isEmpty();
    }

    @Test
    void aDiskThatFillsEndsThePullAndIsFreeAgain() throws IOException {
        assumeTrue(Tools.find().privileged(), "only root can mount");
        push(layout().with(noise(2 << 20)), "full:1");
        Program.Bounds bounds = Program.Bounds.ofSystem(Duration.ofMinutes(1));
        String cache = Files.createDirectory(directory.resolve("cache")).toString();
        // Too small for the layer, then for its files.
        for (String size : List.of("1m", "3m")) {
            new Program("mount", bounds).execute(List.of("-t", "tmpfs", "-o", "size=" + size, "tmpfs", cache));
            try {
                release(1);
                refused(task(1, registry.host() + "/full:1"), "o space left on device");
                assertThat(inCache()).isEmpty();
            } finally {
                new Program("umount", bounds).execute(List.of(cache));
            }
        }
    }

    @Test
    void removesThePullThatAnEarlierAgentLeft() throws IOException {
        Files.createDirectories(directory.resolve("cache/earlier.new/layout"));
        pulls.maintain();
        assertThat(inCache()).isEmpty();
    }

    @Test
    void endsTheTransferAndDeletesTheCredentialsOfAnEarlierAgent() throws IOException {
        String digest = layout().with(noise(2_000_000)).tagged("image");
        try (FaultyRegistry faulty = new FaultyRegistry(directory.resolve("layout-1"), digest, tls)) {
            faulty.fault = FaultyRegistry.Fault.STALLED_LAYER;
            configure(List.of("*"), Map.of(), List.of(faulty.host()), Duration.ofHours(1), 1 << 30);
            assertThat(pulls.prepare(task(1, faulty.host() + "/x@" + digest).build()))
                    .isInstanceOf(Preparation.Waiting.class);
            await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
                pulls.maintain();
                assertThat(pulls.report().getPulls(0).getDoneBytes()).isPositive();
            });
            PullLeftovers own = new PullLeftovers(directory.resolve("cache"));
            Path credentials = own.newAuthFile();
            new PullLeftovers(directory.resolve("another-agent")).remove(RealProcesses.TABLE);
            assertThat(credentials).exists();
            own.remove(RealProcesses.TABLE);
            assertThat(credentials).doesNotExist();
            await().atMost(Duration.ofMinutes(2)).until(() -> inCache().isEmpty());
        }
    }

    @Test
    void evictsOnlyImagesThatNoTaskNeeds() throws IOException {
        configure(List.of("*"), Map.of(), List.of(), Duration.ofMinutes(2), 1 << 20);
        push(layout().with(noise(400_000)), "evicted:1");
        push(layout().with(noise(400_000)), "evicted:2");
        RootFs first = pulled(task(1, registry.host() + "/evicted:1"));
        RootFs second = pulled(task(2, registry.host() + "/evicted:2"));
        assertThat(inCache()).hasSize(2);
        release(2);
        pulls.maintain();
        assertThat(first.directory()).exists();
        assertThat(second.directory()).doesNotExist();
    }
}
