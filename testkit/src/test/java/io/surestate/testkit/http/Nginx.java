package io.surestate.testkit.http;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.cli.local.FreePorts;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.testkit.example.Repository;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** nginx with the configuration of the manual, in front of a secured cluster of three servers. */
final class Nginx implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/nginx");

    final String address = "127.0.0.1:" + FreePorts.take(1).get(0);
    private final Process process;

    Nginx(ClusterLayout layout, Path directory) throws IOException {
        assumeTrue(Files.isExecutable(PROGRAM), "skipped: nginx is not installed (expected: .ci/packages all)");
        TlsFiles site = layout.pki().issue("CN=proxy", TestPki.valid(), "127.0.0.1");
        String manual = Files.readString(Repository.file("docs/use/http.md"));
        String section = manual.split("```nginx", -1)[1]
                .split("```", -1)[0]
                .replace("a:7302", layout.config(0).http())
                .replace("b:7302", layout.config(1).http())
                .replace("c:7302", layout.config(2).http())
                .replace("listen 443", "listen " + address)
                .replace("/etc/nginx/site.pem", site.cert().toString())
                .replace("/etc/nginx/site.key", site.key().toString())
                .replace("/etc/surestate/ca.pem", layout.pki().ca().toString());
        Path config = Files.writeString(directory.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid nginx.pid;
                events {}
                http {
                access_log off;
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                uwsgi_temp_path uwsgi;
                scgi_temp_path scgi;
                """ + section + "}");
        process = new ProcessBuilder(
                        PROGRAM.toString(), "-p", directory.toString(), "-e", "stderr", "-c", config.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
