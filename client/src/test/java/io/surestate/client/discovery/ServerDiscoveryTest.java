package io.surestate.client.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClusterMembers;
import io.surestate.api.v1.GetMembersResponse;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerDiscoveryTest {
    private final Map<Endpoint, GetMembersResponse> network = new HashMap<>();
    private final List<String> log = new ArrayList<>();
    private KnownServers known;
    private ServerDiscovery discovery;

    @TempDir
    private Path directory;

    private void start(String... configured) {
        known = new KnownServers(List.of(configured), directory.resolve("servers"), log::add);
        discovery = new ServerDiscovery(
                known,
                addresses -> addresses.stream()
                        .filter(network::containsKey)
                        .collect(Collectors.toMap(address -> address, network::get)));
        discovery.poll();
    }

    private void answers(String address, String cluster, String id) {
        network.put(
                Endpoint.parse(address),
                GetMembersResponse.newBuilder()
                        .setServerId(id)
                        .setMembers(ClusterMembers.newBuilder().setClusterId(cluster))
                        .build());
    }

    private List<String> withMembers(String... ids) {
        ClusterMembers.Builder members = ClusterMembers.newBuilder().setClusterId("c");
        Stream.of(ids).forEach(id -> members.addServersBuilder().setId(id).setClientAddress(id + ":1"));
        discovery.offer(members.build());
        discovery.poll();
        return known.addresses();
    }

    private void replaceAByB() {
        start("a:1");
        answers("b:1", "c", "b");
        assertThat(withMembers("a", "b")).containsExactly("a:1", "b:1");
        assertThat(withMembers("b")).containsExactly("b:1");
    }

    @Test
    void remembersTheServersUntilTheConfigurationIsEdited() {
        replaceAByB();
        start("a:1");
        assertThat(known.addresses()).containsExactly("b:1");

        start("z:1");
        assertThat(known.addresses()).containsExactly("z:1");
        assertThat(known.list().update(Endpoint.parseList("a:1,b:1"))).isEqualTo(Endpoint.parseList("z:1"));
        assertThat(known.list().update(Endpoint.parseList("a:1,other:1"))).isEqualTo(Endpoint.parseList("a:1,other:1"));
    }

    @Test
    void returnsToAConfiguredAddressWhenTheLearnedOnesStayDown() {
        replaceAByB();
        try (ClusterClient client = known.newClient(new Random(1), Credentials.plaintext())) {
            StringBuilder tried = new StringBuilder();
            for (int attempt = 0; attempt < 10; attempt++) {
                tried.append(client.endpoints().current().host());
                client.endpoints().failed(client.endpoints().current());
            }
            assertThat(tried).hasToString("bbbbabbbba");

            assertThat(withMembers("a")).containsExactly("a:1");
            assertThat(client.endpoints().listed()).isEqualTo(Endpoint.parseList("a:1"));
        }
    }

    @Test
    void takesNoAddressThatBypassesAProxyOrLeadsElsewhere() {
        start("proxy:1");
        answers("proxy:1", "c", "a");
        answers("a:1", "c", "a");
        answers("b:1", "another", "b");
        answers("d:1", "c", "a");
        assertThat(withMembers("a", "b", "d", "e")).containsExactly("proxy:1");

        answers("e:1", "c", "e");
        discovery.poll();
        assertThat(known.addresses()).containsExactly("proxy:1", "e:1");
    }

    @Test
    void ignoresAFileThatIsCutOffAnywhere() throws IOException {
        replaceAByB();
        String whole = Files.readString(directory.resolve("servers"));
        for (int length = 0; length < whole.length(); length++) {
            Files.writeString(directory.resolve("servers"), whole.substring(0, length));
            log.clear();
            start("a:1");
            assertThat(known.addresses()).containsExactly("a:1");
            assertThat(log).singleElement().asString().contains("damaged");
        }
    }

    @Test
    void learnsWithoutItsDirectoryAndSavesOnceThatExists() throws IOException {
        Files.delete(directory);
        replaceAByB();
        assertThat(log).filteredOn(line -> line.startsWith("Could not write")).hasSize(1);

        Files.createDirectory(directory);
        discovery.poll();
        start("a:1");
        assertThat(known.addresses()).containsExactly("b:1");
    }

    @Test
    void boundsTheFormerServers() {
        start("a:1");
        ServerAddresses list = known.list();
        for (int port = 1; port < 100; port++) {
            list = list.withPresent(List.of(new Endpoint("b", port)));
        }
        assertThat(list.former()).hasSize(ServerAddresses.FORMER_MAX).startsWith(new Endpoint("b", 98));
    }
}
