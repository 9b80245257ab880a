package io.surestate.cli;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.surestate.cli.resident.CommandTable;
import io.surestate.command.CliContext;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Finds the classes that run on behalf of a client, and what they must leave to its {@link Caller}. */
final class ServedClasses {
    /** Reaches the files, variables, facts or life of the process in which the code runs. */
    private static final Pattern OF_THIS_PROCESS = Pattern.compile(String.join(
            "|",
            "java\\.nio\\.file\\.Files\\..*",
            "java\\.nio\\.file\\.Path\\.(toFile|toAbsolutePath|toRealPath).*",
            "java\\.nio\\.channels\\..*",
            "java\\.io\\.(File\\w*|RandomAccessFile)\\..*",
            "java\\.lang\\.(Process\\w*|Runtime)\\..*",
            "java\\.lang\\.Thread\\.(<init>|sleep).*",
            "java\\.lang\\.System\\.(getenv|getPropert|console|exit|in$|out$|err$).*",
            "java\\.time\\.\\w+\\.systemDefault.*",
            "io\\.surestate\\.command\\.ThisProcess\\..*",
            "io\\.surestate\\.manifest\\.config\\.ConfigFile\\.read.*",
            "io\\.surestate\\.tls\\.TlsStore\\.of.*",
            "io\\.surestate\\.(tls\\.(?!TlsFiles)|client\\.).*\\(java\\.nio\\.file\\.Path.*"));

    /** Each is used only after {@link Caller#requireOwnProcess} or {@link Caller#requireLocal}, or is the caller. */
    private static final Pattern BEHIND_THE_CALLER = Pattern.compile("io\\.surestate\\.("
            + String.join(
                    "|",
                    "cli.doctor.Bundle",
                    "cli.job.submit.InteractiveRun",
                    "cli.upload.Uploads",
                    "command.Caller",
                    "command.connect.LocalCredentials",
                    "command.connect.RegionConnection",
                    "command.exec.RemoteCommand",
                    "command.input.ManifestDirectory",
                    "command.oidc.LoginStore",
                    "slurm.control.JobInspection",
                    "slurm.control.LocalProcesses",
                    "slurm.step.InputChunks",
                    "slurm.step.InputFeed",
                    "slurm.step.JobConnection",
                    "slurm.step.JvmSrun",
                    "slurm.step.PmiPort",
                    "slurm.step.StepCoordinator",
                    "slurm.submit.InteractiveJob")
            + ")(\\$.*)?");

    private ServedClasses() {}

    static boolean reachesThisProcess(JavaAccess<?> access) {
        return OF_THIS_PROCESS.matcher(access.getTarget().getFullName()).matches();
    }

    /** The classes of the served commands, and all that they use. */
    static Set<JavaClass> of(JavaClasses classes) {
        Deque<JavaClass> open = new ArrayDeque<>();
        CommandLine root = commands();
        for (String command : CommandTable.served()) {
            CommandLine line = root;
            for (String word : command.split(" ", -1)) {
                line = line.getSubcommands().get(word);
            }
            open.add(classes.get(line.getCommandSpec().userObject().getClass()));
        }
        Set<JavaClass> found = new HashSet<>();
        while (!open.isEmpty()) {
            JavaClass next = open.remove();
            if (classes.contain(next.getName())
                    && !BEHIND_THE_CALLER.matcher(next.getName()).matches()
                    && found.add(next)) {
                next.getAccessesFromSelf().forEach(access -> open.add(access.getTargetOwner()));
            }
        }
        return found;
    }

    private static CommandLine commands() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        return new Ssctl(new CliContext(
                        InputStream.nullInputStream(),
                        nowhere,
                        nowhere,
                        Map.of(),
                        Path.of("/nonexistent"),
                        InstantSource.system(),
                        length -> {},
                        Thread::new,
                        false,
                        () -> false,
                        new Random(1)))
                .whole();
    }
}
