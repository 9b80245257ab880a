package io.surestate.cli.setup;

import io.surestate.api.Names;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Replaces the certificate authority ({@code ssctl cluster rotate-ca}). */
@Command(
        description = "Replace the certificate authority in three steps, without a restart.",
        footer = {
            "",
            "Example, with the files distributed after each step:",
            "  ssctl cluster rotate-ca start      trust a new authority too",
            "  ssctl cluster rotate-ca reissue    replace all certificates",
            "  ssctl cluster rotate-ca finish     stop trusting the old authority"
        })
public final class ClusterRotateCa implements Callable<Integer> {
    private final CliContext context;

    @Parameters(paramLabel = "STEP", description = "start, reissue or finish.")
    private String step = "";

    @Mixin
    private final DirectoryOption dir = new DirectoryOption();

    public ClusterRotateCa(CliContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        ClusterDirectory directory = dir.open(context);
        Issuer issuer = directory.issuer();
        String bundle = "Give " + issuer.bundle() + " to everybody who uses a token.\n";
        String next = switch (step) {
            case "start" -> {
                issuer.startRotation(directory.issued());
                yield bundle + "When all have the files: ssctl cluster rotate-ca reissue";
            }
            case "reissue" -> {
                issuer.reissue(directory.issued());
                yield "When all have the files: ssctl cluster rotate-ca finish";
            }
            case "finish" -> {
                issuer.finishRotation(directory.issued());
                yield bundle + "Certificates of the old authority then stop working.";
            }
            default -> throw CliException.usage(Names.message("STEP", step, "start, reissue or finish"));
        };
        context.out().print(ClusterRenew.DISTRIBUTE + "\n" + next + "\n");
        return ExitCode.DONE;
    }
}
