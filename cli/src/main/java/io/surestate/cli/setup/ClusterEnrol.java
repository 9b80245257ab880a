package io.surestate.cli.setup;

import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.v1.Role;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the directory of a further agent, server, login host or client ({@code ssctl cluster enrol}). */
@Command(
        description = "Create the certificate and configuration of another agent, server, login host or client.",
        footer = {
            "",
            "Examples:",
            "  ssctl cluster enrol node-17",
            "  ssctl cluster enrol server-4 --role server",
            "  ssctl cluster enrol login-1 --role login",
            "  ssctl cluster enrol alice --tenant vision"
        })
public final class ClusterEnrol implements Callable<Integer> {
    private static final String ROLES = "agent, server, login, " + Roles.CLIENT_ROLES;

    private final CliContext context;
    private final Connection connection;

    @Parameters(paramLabel = "HOST", description = HostSpec.SYNTAX + " as in init, or a client's name.")
    private String target = "";

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "One of " + ROLES + ". Default: member with --tenant, else agent.")
    private String roleName = "";

    @Mixin
    private final DirectoryOption dir = new DirectoryOption();

    @Mixin
    private final ValidityOption validity = new ValidityOption();

    @Mixin
    private final AltNamesOption altNames = new AltNamesOption();

    public ClusterEnrol(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    @Override
    public Integer call() {
        if (roleName.isEmpty()) {
            roleName = Roles.name(connection.tenant().isEmpty() ? Role.ROLE_AGENT : Roles.DEFAULT);
        }
        Role role = Roles.named(roleName.toLowerCase(Locale.ROOT))
                .orElseThrow(() -> CliException.usage(Names.message("--role", roleName, ROLES)));
        if (role != Role.ROLE_SERVER && !altNames.hosts().isEmpty()) {
            throw CliException.usage("--alt-name: given for role " + roleName + " (expected: only with --role server)");
        }
        ClusterDirectory directory = dir.open(context);
        if (role == Role.ROLE_AGENT || role == Role.ROLE_SERVER || role == Role.ROLE_LOGIN) {
            enrolHost(directory, role);
        } else {
            enrolClient(directory, role);
        }
        return ExitCode.DONE;
    }

    private void enrolHost(ClusterDirectory directory, Role role) {
        if (!connection.tenant().isEmpty()) {
            throw CliException.usage(
                    "--tenant: given for role " + roleName + " (expected: a client's role, such as --role member)");
        }
        HostSpec host = HostSpec.parse(target);
        Duration length = validity.length().orElse(ClusterDirectory.HOST_VALIDITY);
        String install = "Copy " + directory.hostDirectory(host.name())
                + " to the host, and run in it as root:\n  sh install.sh " + Roles.name(role);
        if (role == Role.ROLE_AGENT) {
            directory.enrolAgent(host, length);
            context.out().print(install + "\n  systemctl enable --now surestate-agent\n");
        } else if (role == Role.ROLE_LOGIN) {
            directory.enrolLoginHost(host, length);
            context.out().print(install + "\n  systemctl enable --now surestate-login surestate-commands\n");
        } else {
            directory.enrolServer(host, true, altNames.hosts(), length);
            context.out().printf("""
                %s
                  runuser -u surestate -- surestated --config /etc/surestate/surestated.yaml --init --join
                  systemctl enable --now surestated
                Then, here:
                  ssctl server add %s
                """, install, host.client());
        }
    }

    private void enrolClient(ClusterDirectory directory, Role role) {
        Roles.clientProblem(target, role, connection.tenant()).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        directory.enrolClient(
                target, role, connection.tenant(), validity.length().orElse(ClusterDirectory.CLIENT_VALIDITY));
        context.out()
                .println("Give " + directory.clientDirectory(target)
                        + " to its owner, who sets SSCTL_CONFIG to the ssctl.yaml in it.");
    }
}
