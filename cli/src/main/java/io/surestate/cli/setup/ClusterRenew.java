package io.surestate.cli.setup;

import io.surestate.api.Names;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.tls.Certificates;
import io.surestate.tls.TlsFiles;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Replaces issued certificates and their keys ({@code ssctl cluster renew}). */
@Command(
        description = "Renew the certificates of hosts and clients.",
        footer = {"", "Examples:", "  ssctl cluster renew --all", "  ssctl cluster renew node-17 alice --valid-for 90d"
        })
public final class ClusterRenew implements Callable<Integer> {
    static final String DISTRIBUTE =
            "Copy the directories to their hosts and clients. On hosts, run as root: sh install.sh certificates";

    private final CliContext context;

    @Parameters(paramLabel = "NAME", description = "Enrolled hosts or clients.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--all", description = "Renew every certificate in the directory.")
    private boolean all;

    @Mixin
    private final DirectoryOption dir = new DirectoryOption();

    @Mixin
    private final ValidityOption validity = new ValidityOption();

    public ClusterRenew(CliContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        if (all != names.isEmpty()) {
            throw CliException.usage(
                    "NAME: " + (all ? "given with --all" : "missing") + " (expected: either names or --all)");
        }
        ClusterDirectory directory = dir.open(context);
        List<TlsFiles> selected = all
                ? directory.issued()
                : names.stream()
                        .flatMap(name -> issued(directory, name).stream())
                        .toList();
        for (TlsFiles files : selected) {
            X509Certificate renewed = directory.issuer().renew(files, validity.length());
            context.out().println(files.cert() + " is valid until " + Certificates.expiry(renewed));
        }
        context.out().println(DISTRIBUTE);
        return ExitCode.DONE;
    }

    private List<TlsFiles> issued(ClusterDirectory directory, String name) {
        List<TlsFiles> found = name.contains("/") ? List.of() : directory.issued(name);
        if (found.isEmpty()) {
            throw CliException.refused(
                    "NOT_FOUND: " + Names.message("NAME", name, "a host or client in " + dir.path()));
        }
        return found;
    }
}
