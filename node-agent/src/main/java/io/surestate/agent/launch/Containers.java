package io.surestate.agent.launch;

import io.surestate.agent.host.Tools;
import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.agent.oci.ContainerOptions;
import io.surestate.agent.oci.ContainerPrograms;
import io.surestate.agent.oci.ImageException;
import io.surestate.agent.oci.ImageStore;
import io.surestate.agent.oci.RootFs;
import io.surestate.agent.registry.ImagePulls;
import io.surestate.agent.stage.ShellWords;
import io.surestate.api.ImageName;
import io.surestate.api.InitContainers;
import io.surestate.api.Names;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.InitContainer;
import io.surestate.api.v1.TaskGroup;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs tasks from images: an OCI runtime becomes the task, on a writable layer of the task's own over the image's files. For threads that may be slow.
 *
 * @param images that lie on the node
 * @param pulls those of registries
 * @param runtime program that knows {@code run}, {@code exec} and {@code delete} as runc does
 * @param state directory in which it keeps what it runs
 * @param mounts below which tasks may mount
 */
public record Containers(
        ImageStore images,
        ImagePulls pulls,
        Path runtime,
        Path state,
        AllowedDirectories mounts,
        ContainerOptions options) {
    private static final Duration DELETE_LIMIT = Duration.ofMinutes(1);
    private static final Duration HELP_LIMIT = Duration.ofSeconds(10);
    private static final String OVERLAY =
            "mount -t overlay overlay -o \"lowerdir=$1,upperdir=$2,workdir=$3\" \"$4\" && shift 4 && exec \"$@\"";
    private static final String REFUSAL = "echo \"surestate: $1: not in the image, or cannot be run\" >&2; exit \"$2\"";

    /** Makes the bundles. The command that becomes the task comes back. @throws ImageException if an image or a mount is refused */
    List<String> prepare(DesiredTask task, TaskDirectory directory, ContainerBundle.Start start) throws IOException {
        TaskGroup group = task.getGroup();
        ContainerMounts sources = new ContainerMounts(mounts, directory, group, start);
        ContainerBundle main = ContainerBundle.main(directory, group.getInitContainersCount());
        RootFs image = image(group.getImage(), directory, start.pins());
        String program = main.write(group, image, sources.ofTask(), start, options);
        List<String> run = run(main, image, directory, start.pins(), canKeepContainers());
        if (group.getInitContainersCount() == 0) {
            int refusal = new ContainerPrograms(
                            directory.bundle(), image.directory(), start.pins().files())
                    .exitCodeOf(program);
            return refusal == 0 ? run : List.of("sh", "-c", REFUSAL, "sh", program, Integer.toString(refusal));
        }
        Map<String, List<String>> inits = new LinkedHashMap<>();
        for (InitContainer init : group.getInitContainersList()) {
            TaskGroup alone = InitContainers.asGroup(group, init);
            ContainerBundle bundle = ContainerBundle.init(directory, inits.size());
            RootFs own = image(alone.getImage(), directory, start.pins());
            var _ = bundle.write(alone, own, sources.of(init), start, options);
            inits.put(init.getName(), run(bundle, own, directory, start.pins(), false));
        }
        return List.of("sh", "-c", inOrder(inits, run, directory));
    }

    private RootFs image(String reference, TaskDirectory directory, PinnedSources pins) throws IOException {
        ImageStore.Use use = digest -> Files.writeString(
                directory.image(), digest + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Optional<ImageName> local = ImageName.parse(reference);
        RootFs image = local.isEmpty()
                ? pulls.require(directory.id(), reference)
                : images.resolve(local.get(), pins.files(), pins::checkLayout, use);
        if (local.isEmpty() || image.digest().isEmpty()) {
            use.record(image.digest());
        }
        return image;
    }

    /** All containers of a task have its id, since they run one after another. */
    private List<String> run(
            ContainerBundle bundle, RootFs image, TaskDirectory directory, PinnedSources pins, boolean keep)
            throws IOException {
        String lower = (image.digest().isEmpty() ? pins.pin("image", image.directory()) : image.directory()).toString();
        if (lower.matches(".*[,:\\\\].*")) {
            throw new ImageException(Names.message("image", lower, "a path without comma, colon and backslash"));
        }
        List<String> command = new ArrayList<>(
                List.of("unshare", "--mount", "--propagation", "slave", "sh", "-c", OVERLAY, "sh", lower));
        Stream.of(bundle.upper(), bundle.overlayWork(), bundle.rootfs(), runtime)
                .forEach(path -> command.add(path.toString()));
        command.addAll(List.of(
                "--root", state.toString(), "run", "--bundle", bundle.path().toString()));
        if (keep) {
            command.add("--keep");
        }
        command.add(directory.id());
        return command;
    }

    /** A script that runs the init containers and then becomes the main one. The warning of a time limit must not end it. */
    private static String inOrder(Map<String, List<String>> inits, List<String> main, TaskDirectory directory) {
        StringBuilder script = new StringBuilder("trap : HUP USR1 USR2\n");
        inits.forEach((name, command) -> script.append(String.format(
                "%s || { code=$?; echo %s >%s; exit $code; }\n[ ! -e %s ] && [ ! -e %s ] || exit 143\n",
                ShellWords.join(command),
                ShellWords.quote(name),
                ShellWords.quote(directory.failedInit().toString()),
                ShellWords.quote(directory.stopMark().toString()),
                ShellWords.quote(directory.fenceMark().toString()))));
        return script + "exec " + ShellWords.join(main);
    }

    /** Without {@code --keep} (see {@code runc run --help}) the container is deleted at its exit, and with it the OOM count of cgroups v1. */
    private boolean canKeepContainers() {
        return new Program(runtime.toString(), Program.Bounds.ofSystem(HELP_LIMIT)).run(List.of("run", "--help"))
                        instanceof Program.Output help
                && help.text().contains("--keep ");
    }

    /** Deletes the container of an ended task. */
    public void forget(String allocationId) throws IOException {
        if (Files.exists(state.resolve(allocationId))) {
            new Program(runtime.toString(), Program.Bounds.ofSystem(DELETE_LIMIT))
                    .execute(List.of("--root", state.toString(), "delete", "--force", allocationId));
        }
    }

    /** Digests of the images that the tasks in these directories run from. */
    public static Set<String> used(Path tasksDir) {
        Set<String> digests = new HashSet<>();
        try {
            for (TaskDirectory directory : TaskDirectory.live(tasksDir)) {
                for (Path list : List.of(directory.image(), directory.stepImages())) {
                    if (Files.exists(list)) {
                        digests.addAll(Files.readAllLines(list, StandardCharsets.US_ASCII));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return digests;
    }

    /** The first that is installed; empty = none is. */
    public static Optional<Path> find(List<String> names) {
        return names.stream().flatMap(name -> Tools.path(name).stream()).findFirst();
    }
}
