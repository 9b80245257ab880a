package io.surestate.server.provider;

import static io.surestate.server.provider.Providers.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.Checksums;
import io.surestate.server.provider.RedfishMock.Failure;
import io.surestate.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedfishProviderTest {
    private static final List<String> BOTH = List.of("n1", "n2");

    @TempDir
    private Path directory;

    /** The BMC of n2 has no such system. */
    private PoolProvider provider(RedfishMock bmc, String password) throws IOException {
        return Providers.open(
                directory,
                "redfish: {n1: \"http://%s%s\", n2: \"http://%s/redfish/v1/Systems/NODE\"}, user: admin, passwordFile: %s"
                        .formatted(
                                bmc.address(),
                                RedfishMock.SYSTEM,
                                bmc.address(),
                                Files.writeString(directory.resolve("password"), password + "\n")),
                () -> 0);
    }

    @Tag("slow")
    @Test
    void switchesEachSystemOnceAndCountsOnlyOffAsOff() throws IOException {
        try (RedfishMock bmc = new RedfishMock()) {
            PoolProvider provider = provider(bmc, "secret");
            assertThat(provider.status("gpu", BOTH)).containsExactly("n1");
            assertThatThrownBy(() -> provider.add(request(false, "n2", "n1")))
                    .hasMessageContaining("n2")
                    .hasMessageContaining("404");
            provider.add(request(false, "n1"));
            assertThat(provider.list("gpu", BOTH)).containsExactly("n1");
            provider.remove(request(false, "n1"));
            assertThat(provider.status("gpu", BOTH)).isEmpty();
            provider.remove(request(true, "n1"));
            assertThat(provider.status("gpu", BOTH)).containsExactly("n1");
            assertThat(bmc.resets).containsExactly("On", "GracefulShutdown", "ForceOff");
            assertThatThrownBy(() -> provider(bmc, "wrong").add(request(false, "n1")))
                    .hasMessageContaining("401");
        }
    }

    private PoolProvider secured(RedfishMock bmc, String trust) throws IOException {
        return Providers.open(
                directory,
                "redfish: {n1: \"https://%s%s\"}, user: admin, passwordFile: %s, %s"
                        .formatted(
                                bmc.address(),
                                RedfishMock.SYSTEM,
                                Files.writeString(directory.resolve("password"), "secret"),
                                trust),
                () -> 0);
    }

    @Tag("slow")
    @Test
    void aPinnedCertificateNeedNotNameTheHostAndNoOtherGetsThePassword() throws Exception {
        Path file = directory.resolve("bmc.p12");
        String keytool = Path.of(System.getProperty("java.home"), "bin/keytool")
                + " -genkeypair -alias bmc -keyalg EC -dname CN=testhost -storepass secret -keystore " + file;
        Providers.run(keytool.split(" ", -1));
        KeyStore store = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
        X509Certificate certificate = (X509Certificate) store.getCertificate("bmc");
        Path ca = Files.writeString(directory.resolve("ca.pem"), Pem.encode(List.of(certificate)));
        String own = HexFormat.ofDelimiter(":")
                .withUpperCase()
                .formatHex(Checksums.sha256().digest(certificate.getEncoded()));
        String other = "ab".repeat(32);
        try (RedfishMock bmc = RedfishMock.presenting(store, "secret")) {
            assertThatThrownBy(() -> secured(bmc, "ca: " + ca).add(request(false, "n1")))
                    .hasMessageContaining("SSLHandshakeException");
            assertThatThrownBy(() ->
                            secured(bmc, "fingerprints: ['" + other + "']").add(request(false, "n1")))
                    .hasMessageContaining(own);
            assertThat(bmc.odataVersions).as("requests").isEmpty();
            secured(bmc, "fingerprints: ['" + other + "', '" + own + "']").add(request(false, "n1"));
            assertThat(bmc.resets).containsExactly("On");
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "redfish: {n1: 'https://b/s'}, fingerprints: [abcd] | 64 hexadecimal digits",
                "redfish: {n1: 'https://b/s'}, fingerprints: [] | at least one",
                "redfish: {n1: 'https://b/s'}, fingerprints: [PIN], ca: /ca.pem | beside ca",
                "redfish: {n1: 'http://b/s'}, fingerprints: [PIN] | only with https",
                "program: /p, fingerprints: [PIN] | only with https"
            })
    void refusesFingerprintsThatWouldProtectNothing(String keys, String problem) {
        assertThatThrownBy(() -> Providers.config(directory, keys.replace("PIN", "ab".repeat(32))))
                .hasMessageContaining(problem);
    }

    @Tag("slow")
    @Test
    void showsWhyAnActionWasRefusedAndDoesNotRepeatOneThatMayHaveRun() throws IOException {
        try (RedfishMock bmc = new RedfishMock()) {
            PoolProvider provider = provider(bmc, "secret");
            for (int status : List.of(400, 500)) {
                bmc.actionFailures.add(new Failure(status, "Base.1.8.ActionNotSupported", "The chassis\nis open."));
                assertThatThrownBy(() -> provider.add(request(false, "n1")))
                        .hasMessageContaining("HTTP status " + status + ": The chassis is open.");
            }
            assertThat(bmc.resets).isEmpty();
            assertThat(bmc.odataVersions).containsOnly("4.0");
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "503, Base.1.8.ServiceTemporarilyUnavailable",
        "429, none",
        "500, IDRAC.2.8.SYS518",
        "400, iLO.2.15.InvalidOperationForSystemState"
    })
    void asksABusyBmcThreeTimes(int status, String messageId) throws IOException {
        try (RedfishMock bmc = new RedfishMock()) {
            PoolProvider provider = provider(bmc, "secret");
            bmc.actionFailures.addAll(Collections.nCopies(5, new Failure(status, messageId, "Busy.")));
            assertThatThrownBy(() -> provider.add(request(false, "n1"))).hasMessageContaining("Busy.");
            assertThat(bmc.actionFailures).hasSize(2);
            bmc.readFailures.add(new Failure(500, "Base.1.8.InternalError", "Try again."));
            provider.add(request(false, "n1"));
            assertThat(bmc.resets).containsExactly("On");
        }
    }

    @Test
    @Tag("pools")
    void redfishtoolAndTheProviderSeeEachOthersChanges() throws IOException, InterruptedException {
        String tool = Providers.program("redfishtool").toString();
        try (RedfishMock bmc = new RedfishMock()) {
            PoolProvider provider = provider(bmc, "secret");
            List<String> systems =
                    List.of(tool, "-r", bmc.address(), "-S", "Never", "-u", "admin", "-p", "secret", "Systems", "-F");
            Providers.run(
                    Stream.concat(systems.stream(), Stream.of("reset", "On")).toArray(String[]::new));
            assertThat(provider.list("gpu", BOTH)).containsExactly("n1");
            provider.remove(request(true, "n1"));
            assertThat(Providers.run(
                            Stream.concat(systems.stream(), Stream.of("get")).toArray(String[]::new)))
                    .contains("\"PowerState\": \"Off\"");
        }
    }
}
