package io.surestate.slurm.migrate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ConfigResource;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.input.HardwareFile;
import io.surestate.command.input.Values;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.manifest.hardware.HardwareFormat;
import io.surestate.manifest.hardware.HardwareSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Converts a Slurm site's rules ({@code ssctl import slurm}). */
@Command(
        description =
                "Convert a Slurm site's partitions, QOS, accounts and usage to files for ssctl apply, and list what "
                        + "is not carried over. It needs no server.",
        footer = {
            "",
            "Examples:",
            "  ssctl import slurm --conf /etc/slurm/slurm.conf --into site",
            "  ssctl import slurm --conf slurm.conf --accounts accounts.cfg --qos qos.txt \\",
            "      --shares shares.txt --into site"
        })
public final class SlurmImport implements Callable<Integer> {
    private static final String REPORT = "not-imported.txt";

    private final CliContext context;

    @Option(
            names = "--conf",
            paramLabel = "FILE",
            required = true,
            description =
                    "slurm.conf; its Include lines are followed, and gres.conf and topology.conf beside it are read.")
    private String conf = "";

    @Option(names = "--accounts", paramLabel = "FILE", description = "What sacctmgr dump CLUSTER file=FILE writes.")
    private String accounts = "";

    @Option(names = "--qos", paramLabel = "FILE", description = "The output of sacctmgr -P show qos.")
    private String qos = "";

    @Option(names = "--shares", paramLabel = "FILE", description = "The output of sshare -a -P; needs --accounts.")
    private String shares = "";

    @Option(
            names = "--into",
            paramLabel = "DIRECTORY",
            required = true,
            description = "A new or empty directory for the files.")
    private String into = "";

    @Mixin
    private final OutputOption output = new OutputOption();

    public SlurmImport(CliContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        if (!shares.isEmpty() && accounts.isEmpty()) {
            throw CliException.usage("--shares: given alone (expected: with --accounts)");
        }
        SlurmSite.Converted site = new SlurmSite(read(conf), optional(accounts), optional(qos), optional(shares))
                .convert(
                        context.time().instant().truncatedTo(ChronoUnit.SECONDS).toEpochMilli());
        SortedMap<String, String> files = RuleFiles.of(site.resources());
        files.put(REPORT, FindingList.full(site.findings()));
        files.putAll(site.agentFiles());
        write(files);
        new Printer(context.out(), output.format())
                .many(
                        "notImported",
                        site.findings().stream()
                                .map(one -> new Resource(one.place(), (writer, json) -> fields(one, json)))
                                .toList(),
                        () -> FindingList.brief(site.findings()) + "\n" + summary(site));
        return ExitCode.DONE;
    }

    private HardwareSource read(String file) {
        return new HardwareFile(file, HardwareFormat.SLURM, "", "").source(context.in());
    }

    private Optional<HardwareSource> optional(String file) {
        return file.isEmpty() ? Optional.empty() : Optional.of(read(file));
    }

    /** Files of an earlier import may have been edited, and would be applied with the new ones. */
    private void write(SortedMap<String, String> files) {
        Path directory = Path.of(into);
        try (Stream<Path> present = Files.list(Files.createDirectories(directory))) {
            if (present.findAny().isPresent()) {
                throw Values.bad("--into", into, "a new or empty directory");
            }
            for (Map.Entry<String, String> file : files.entrySet()) {
                Path target = directory.resolve(file.getKey());
                Files.createDirectories(Objects.requireNonNullElse(target.getParent(), directory));
                Files.writeString(target, file.getValue());
            }
        } catch (IOException failed) {
            throw Values.bad(
                    "--into",
                    into,
                    "a directory that you can write to; " + failed.getClass().getSimpleName());
        }
    }

    private String summary(SlurmSite.Converted site) {
        long classes =
                site.resources().stream().filter(ConfigResource::hasJobclass).count();
        long tenants =
                site.resources().stream().filter(ConfigResource::hasTenant).count();
        boolean atOnce = site.resources().size() <= ApiLimits.RESOURCES_PER_REQUEST_MAX;
        return "Job classes: " + classes + ". Tenants: " + tenants + ".\n"
                + (accounts.isEmpty() ? "Without --accounts nobody is in a tenant; see operate/login-host.md.\n" : "")
                + Path.of(into, REPORT) + " has this list in full, and the lines that only Slurm's daemons need.\n"
                + (site.agentFiles().isEmpty()
                        ? ""
                        : "Append " + Path.of(into, NodeImport.DIRECTORY, "NODE.yaml")
                                + " to the configuration of that node's agent, for its labels and domains.\n")
                + (atOnce
                        ? "Apply the rules with: ssctl apply -f " + into
                        : "Give each file in " + into + " to ssctl apply, in order.")
                + "\n";
    }

    private static void fields(Finding finding, JsonGenerator json) throws IOException {
        json.writeStringField("place", finding.place());
        json.writeStringField("subject", finding.subject());
        json.writeStringField("setting", finding.setting());
        json.writeStringField("reason", finding.reason());
        json.writeBooleanField("affectsJobs", finding.affectsJobs());
    }
}
