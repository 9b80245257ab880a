package io.surestate.cli.setup;

import io.surestate.api.Names;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes everything that a new secure cluster needs ({@code ssctl cluster init}). */
@Command(
        description = "Create certificates, configuration and an admin token for a secure cluster.",
        footer = {
            "",
            "Examples:",
            "  ssctl cluster init --host server-1 --host server-2 --host server-3",
            "  ssctl cluster init --cluster-id lab --host s1=10.0.0.1 --no-agents"
        })
public final class ClusterInit implements Callable<Integer> {
    private final CliContext context;

    @Option(
            names = "--host",
            required = true,
            paramLabel = HostSpec.SYNTAX,
            description =
                    "A server; give 1, 3 or 5. NAME is its server id and node name, by default HOST. It uses PORT, by default 7300, and the next two.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--cluster-id", paramLabel = "NAME", description = "Cluster name. Default: surestate.")
    private String clusterId = "surestate";

    @Option(names = "--no-agents", description = "Do not make the servers compute nodes too.")
    private boolean noAgents;

    @Mixin
    private final DirectoryOption dir = new DirectoryOption();

    @Mixin
    private final ValidityOption validity = new ValidityOption();

    @Mixin
    private final AltNamesOption altNames = new AltNamesOption();

    public ClusterInit(CliContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        Names.subdomainProblem("--cluster-id", clusterId).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        List<HostSpec> servers = servers();
        List<String> names = altNames.hosts();
        Duration length = validity.length().orElse(ClusterDirectory.HOST_VALIDITY);
        ClusterDirectory directory = ClusterDirectory.create(dir.path(), clusterId, servers, context.time());
        for (HostSpec server : servers) {
            directory.enrolServer(server, false, names, length);
            if (!noAgents) {
                directory.enrolAgent(server, length);
            }
        }
        context.out()
                .printf(
                        """
                Created %s. Keep it private: it holds the authority's key and the admin token.

                Copy each directory of %s to its host, and run in it as root:
                  sh install.sh all
                  runuser -u surestate -- surestated --config /etc/surestate/surestated.yaml --init
                  systemctl enable --now surestated%s

                Then, here:
                  export SSCTL_CONFIG='%s'
                  ssctl status
                """,
                        dir.path(),
                        directory.hostDirectory(""),
                        noAgents ? "" : " surestate-agent",
                        directory.adminConfig().toAbsolutePath());
        return ExitCode.DONE;
    }

    private List<HostSpec> servers() {
        if (!Set.of(1, 3, 5).contains(hosts.size())) {
            throw CliException.usage("--host: given " + hosts.size()
                    + " times (expected: 1, 3 or 5 servers; add other hosts with \"ssctl cluster enrol\")");
        }
        List<HostSpec> servers = new ArrayList<>();
        for (String text : hosts) {
            HostSpec server = HostSpec.parse(text);
            if (servers.stream().anyMatch(server::collidesWith)) {
                throw CliException.usage(
                        Names.message("--host", text, "a name and three ports that no other server has"));
            }
            if (servers.stream().anyMatch(other -> other.loopback() != server.loopback())) {
                throw CliException.usage(
                        Names.message("--host", text, "loopback addresses for all servers or for none"));
            }
            servers.add(server);
        }
        return servers;
    }
}
