package io.surestate.slurm.step;

import io.surestate.command.CliException;
import io.surestate.slurm.batch.ContainerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides whether a command needs the launcher of Open MPI, which does not speak PMI-1, and finds it. */
final class OpenMpiDetection {

    /** MPICH and its derivatives have the version 12. */
    private static final Pattern OPEN_MPI = Pattern.compile("\\x00libmpi(_\\w+)?\\.so\\.(20|40|80)\\x00");

    private static final Pattern MPICH = Pattern.compile("\\x00libmpi\\w*\\.so\\.12\\x00");
    /** An indented import may never run. */
    private static final Pattern MPI4PY = Pattern.compile("(?m)(^|; *)(from|import) mpi4py\\b");

    /** This finds a module that a script loads, and a program among the arguments of another. */
    private static final Pattern OPEN_MPI_IN_WRAPPER = Pattern.compile("(?i)open-?mpi|hpc-?x|" + OPEN_MPI.pattern());

    /** A program may add the prefix by itself. */
    private static final Pattern STEP_ID = Pattern.compile("(SLURM_|\\b)STEP_ID");

    private final CommandFiles files;

    OpenMpiDetection(CommandFiles files) {
        this.files = files;
    }

    /**
     * Returns the fields for the agent's {@code Step::OpenMpi}, or none if the step does without it.
     *
     * @param mpi the value of {@code --mpi}, in lower case
     */
    List<String> fields(List<StepPart> parts, String mpi) throws IOException {
        for (StepPart part : parts) {
            // In an image, the node looks for it.
            Optional<String> launcher = ContainerOptions.areGiven(part.options())
                    ? Optional.of("").filter(any -> isNamedBy(mpi))
                    : launcherFor(part.command(), mpi);
            if (launcher.isPresent()) {
                List<List<Integer>> tasks =
                        parts.stream().map(each -> each.request().tasks()).toList();
                return List.of(
                        "mpirun " + launcher.get(),
                        "mpirun-slots " + joined(tasks.stream().flatMap(List::stream)),
                        "mpirun-applications "
                                + joined(
                                        tasks.stream().map(each -> each.stream().reduce(0, Integer::sum))));
            }
        }
        return List.of();
    }

    private static String joined(Stream<Integer> numbers) {
        return numbers.map(String::valueOf).collect(Collectors.joining(" "));
    }

    private static boolean isNamedBy(String mpi) {
        return mpi.startsWith("pmix") || mpi.equals("openmpi");
    }

    /** Returns the launcher, or nothing if PMI-1 is enough. */
    Optional<String> launcherFor(List<String> command, String mpi) throws IOException {
        Optional<Path> program = files.find(command.get(0));

        if (namesOpenMpi(program)) {
            for (Path launcher : launchers(program)) {
                // It may be a site's wrapper, which has nothing beside it.
                if (isOpenMpi(launcher) || !files.exists(launcher.resolveSibling("mpiexec.hydra"))) {
                    return Optional.of(name(launcher));
                }
            }
            throw CliException.refused(
                    "srun: " + command.get(0) + " uses Open MPI (expected: its mpirun on PATH, or --mpi=none)");
        }
        boolean wanted = isNamedBy(mpi) || (mpi.isEmpty() && usesMpi4py(program, command));
        if (!wanted || (files.isBinary(program) && files.has(program, MPICH))) {
            return Optional.empty();
        }
        List<Path> launchers = launchers(program);
        // The first installation on PATH is the one that the script has chosen.
        for (Path launcher : launchers) {
            if (Objects.equals(launcher.getParent(), launchers.get(0).getParent()) && isOpenMpi(launcher)) {
                return Optional.of(name(launcher));
            }
        }
        return Optional.empty();
    }

    /** An environment's Python is often named by its path, without the environment on PATH. */
    private List<Path> launchers(Optional<Path> program) {
        List<Path> path = files.path();
        return Stream.concat(program.map(Path::getParent).filter(own -> !path.contains(own)).stream(), path.stream())
                .flatMap(entry -> Stream.of("mpirun", "mpirun.openmpi").map(entry::resolve))
                .filter(files::isExecutable)
                .toList();
    }

    /**
     * Returns the fields that take {@code SLURM_STEP_ID} from a task that runs alone and may use Open MPI 4, which would conclude from that
     * variable that it has a launcher, and abort. Behind a wrapper, only the node can tell, by looking for Open MPI 4's daemon.
     */
    List<String> fieldsToRunAlone(List<String> command) {
        Optional<Path> program = files.find(command.get(0));
        if (namesOpenMpi(program) || usesMpi4py(program, command)) {
            return List.of("no-step-id 1");
        }
        if ((command.size() == 1 && command.get(0).matches("(.*/)?(print)?env")) || files.mention(command, STEP_ID)) {
            return List.of();
        }
        return List.of(files.mention(command, OPEN_MPI_IN_WRAPPER) ? "no-step-id 1" : "no-step-id-beside orted");
    }

    private boolean namesOpenMpi(Optional<Path> program) {
        return files.isBinary(program) && files.has(program, OPEN_MPI);
    }

    private boolean usesMpi4py(Optional<Path> program, List<String> command) {
        return (!files.isBinary(program) && files.has(program, MPI4PY)) || runsMpi4py(command);
    }

    /** Returns whether Python is given a script, a module or a command that uses mpi4py. */
    private boolean runsMpi4py(List<String> command) {
        Optional<String> source = command.stream()
                .dropWhile(word -> !word.matches("(.*/)?python[0-9.]*"))
                .skip(1)
                .filter(word -> !word.startsWith("-"))
                .findFirst();
        if (source.isEmpty()) {
            return false;
        }
        return source.get().matches("mpi4py(\\.\\w+)*")
                || MPI4PY.matcher(source.get()).find()
                || files.has(files.script(source.get()), MPI4PY);
    }

    private boolean isOpenMpi(Path launcher) throws IOException {
        return files.exists(launcher.resolveSibling("ompi_info"))
                && !String.valueOf(files.srun().realPath(launcher).getFileName())
                        .contains("hydra");
    }

    /** Called by its path, mpirun puts its directory first on the PATH of the ranks. */
    private String name(Path launcher) {
        String name = String.valueOf(launcher.getFileName());
        return files.path().stream()
                        .map(entry -> entry.resolve(name))
                        .filter(files::isExecutable)
                        .findFirst()
                        .equals(Optional.of(launcher))
                ? name
                : launcher.toString();
    }
}
