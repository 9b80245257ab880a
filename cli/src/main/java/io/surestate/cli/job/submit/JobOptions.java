package io.surestate.cli.job.submit;

import io.surestate.api.v1.DeviceSharing;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import io.surestate.command.CliException;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.command.output.OutputFormat;
import io.surestate.slurm.batch.SbatchOptions;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Options that describe a job, on the command line or in batch script directives. They change only what was given, so
 * that the command line can be applied on top of a script or job file.
 */
final class JobOptions {
    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Job name. Default: the command's name and five random letters.")
    private String name = "";

    @Option(
            names = {"-n", "--count"},
            paramLabel = "N",
            description = "Number of tasks, scheduled together as a gang. Default: 1.")
    private Optional<Integer> count = Optional.empty();

    @Option(
            names = "--min-count",
            paramLabel = "N",
            description =
                    "Minimum number of tasks to start with; the rest join later. Default: --count (all or nothing).")
    private Optional<Integer> minCount = Optional.empty();

    @Option(
            names = "--spares",
            paramLabel = "N",
            description =
                    "Spare allocations reserved near the tasks; a task moves to one when its node is lost. Default: 0.")
    private Optional<Integer> spares = Optional.empty();

    @Option(
            names = "--device-sharing",
            paramLabel = "MODE",
            description =
                    "Device access between tasks on one node: none, peer (for transfers only) or all (as under torchrun). Default: peer.")
    private String deviceSharing = "";

    @Option(
            names = "--isolate",
            description = "Let the tasks reach only each other and what --allow names, and nothing else reach them.")
    private boolean isolate;

    @Option(
            names = "--allow",
            paramLabel = "HOST[:PORT]",
            description =
                    "A host, address or subnet that isolated tasks may reach, such as s3.example.org:443 or 10.2.0.0/16; may be repeated.")
    private List<String> allow = List.of();

    @Option(
            names = "--ports",
            paramLabel = "NAME",
            split = ",",
            description = "Reserve a port of each name on the job's nodes; gcs becomes SURESTATE_PORT_GCS.")
    private List<String> ports = List.of();

    @Option(
            names = "--resume-from",
            paramLabel = "JOB[@STEP]",
            description =
                    "Start from a copy of a committed checkpoint of an earlier job of yours, by default its newest.")
    private Optional<String> resumeFrom = Optional.empty();

    @Mixin
    private final ResourceOptions resources = new ResourceOptions();

    @Mixin
    private final PlacementOptions placement = new PlacementOptions();

    @Mixin
    private final SchedulingOptions scheduling = new SchedulingOptions();

    @Mixin
    private final ProcessOptions process = new ProcessOptions();

    @Mixin
    private final ImageOptions container = new ImageOptions();

    @Mixin
    private final NotifyOptions notifications = new NotifyOptions();

    /** Returns a job of one task. */
    static Job.Builder newJob(String name, List<String> command) {
        Job.Builder job = Job.newBuilder().setName(name);
        job.getSpecBuilder()
                .addGroupsBuilder()
                .setName("main")
                .setCount(1)
                .addAllCommand(command)
                .setTopology(Topology.getDefaultInstance());
        return job;
    }

    OutputFormat format() {
        return process.format();
    }

    boolean hasImage() {
        return container.hasImage();
    }

    void applyTo(Job.Builder job, Submitter submitter) {
        for (TaskGroup.Builder group : job.getSpecBuilder().getGroupsBuilderList()) {
            count.ifPresent(group::setCount);
            minCount.ifPresent(group::setMinCount);
            resources.applySize(group);
            container.applyTo(group, submitter);
            process.applyEnvironment(group, submitter);
        }
        applyAfterTranslation(job, submitter);
    }

    /** The options from which an sbatch job's nodes and variables are computed. */
    SlurmOptions asSbatchOptions() {
        if (minCount.isPresent()) {
            throw CliException.usage(
                    "--min-count: given (expected: not with #SBATCH lines, whose jobs are not elastic)");
        }
        SlurmOptions options = new SlurmOptions(SbatchOptions.SBATCH);
        if (!name.isEmpty()) {
            options.put(JobOption.JOB_NAME, name);
        }
        count.ifPresent(tasks -> options.put(JobOption.NTASKS, tasks.toString()));
        resources.addTo(options);
        container.addTo(options);
        scheduling.addTo(options);
        return options;
    }

    Map<String, String> variables(Submitter submitter) {
        return process.variables(submitter);
    }

    /** Applies what {@link #asSbatchOptions} and {@link #variables} leave out. */
    void applyAfterTranslation(Job.Builder job, Submitter submitter) {
        if (!name.isEmpty()) {
            job.setName(name);
        }
        scheduling.applyTo(job.getSpecBuilder(), submitter);
        notifications.applyTo(job.getSpecBuilder());
        if (resumeFrom.filter(String::isEmpty).isPresent()) {
            throw Values.bad("--resume-from", "", "JOB or JOB@STEP");
        }
        resumeFrom.ifPresent(job.getSpecBuilder()::setResumeFrom);
        // The server refuses a name that the option repeats.
        List<String> ofFile = job.getSpec().getPortsList();
        ports.stream()
                .filter(port -> !ofFile.contains(port) || Collections.frequency(ports, port) > 1)
                .forEach(port -> job.getSpecBuilder().addPorts(port));
        if (isolate) {
            job.getSpecBuilder().getNetworkBuilder().setIsolate(true);
        }
        allow.forEach(entry -> job.getSpecBuilder().getNetworkBuilder().addAllow(entry));
        for (TaskGroup.Builder group : job.getSpecBuilder().getGroupsBuilderList()) {
            spares.ifPresent(group::setSpares);
            if (!deviceSharing.isEmpty()) {
                group.setDeviceSharing(deviceSharing());
            }
            resources.applyDetails(group);
            placement.applyTo(group);
            process.applyFiles(group, submitter);
        }
    }

    private DeviceSharing deviceSharing() {
        return switch (deviceSharing.toLowerCase(Locale.ROOT)) {
            case "none" -> DeviceSharing.DEVICE_SHARING_NONE;
            case "peer" -> DeviceSharing.DEVICE_SHARING_PEER;
            case "all" -> DeviceSharing.DEVICE_SHARING_ALL;
            default -> throw Values.bad("--device-sharing", deviceSharing, "none, peer or all");
        };
    }
}
