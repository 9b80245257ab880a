package io.surestate.server.provider;

import static io.surestate.server.provider.Providers.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
