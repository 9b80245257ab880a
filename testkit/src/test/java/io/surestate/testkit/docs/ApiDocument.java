package io.surestate.testkit.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.server.ServerAssembly;
import io.surestate.server.datadir.FirstStart;
import io.surestate.server.replication.disk.Directories;
import io.surestate.server.transport.rest.OpenApi;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The OpenAPI document of the routes that a server's subsystems register. */
public final class ApiDocument {
    private ApiDocument() {}

    public static JsonNode read() throws IOException {
        Path directory = Files.createTempDirectory("surestate-routes");
        try (ServerAssembly server =
                new ServerAssembly(ClusterLayout.of(directory, 1).config(0), FirstStart.BOOTSTRAP, fault -> {})) {
            return new ObjectMapper()
                    .readTree(UTF_8.decode(OpenApi.document(server.routes())).toString());
        } finally {
            Directories.delete(directory);
        }
    }
}
