package io.surestate.scheduler.classify;

import io.surestate.api.v1.JobType;
import io.surestate.scheduler.classify.Evidence.Rank;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Finds the launcher, program and options in each command of a job, and reports what they indicate. Single use. */
final class CommandEvidence {
    private static final Set<String> SCRIPT_SUFFIXES =
            Programs.words("py sh bash r jl m js pl lua ipynb jar exe x out");
    private static final Set<String> MPI_COMPILERS =
            Programs.words("mpicc mpicxx mpic++ mpif90 mpifort mpiicc mpiifort");
    /** A wrapper runs no program when it has one of these subcommands. */
    private static final Set<String> SETUP = Programs.words("build import pull push create install activate env sync");
    /** Jupyter starts no server when it has one of these subcommands. */
    private static final Set<String> NOT_SERVING = Programs.words("nbconvert execute kernelspec");

    private static final Set<String> MODE_FLAGS =
            Programs.words("train dotrain eval evalonly evaluate test testonly predict inference");

    private final JobShape shape;
    private final Consumer<Evidence> found;
    private boolean interpreted;
    private boolean compiled;
    private boolean srunOfCompiled;
    private boolean model;
    private String mpiModule = "";
    private String framework = "";

    CommandEvidence(JobShape shape, Consumer<Evidence> found) {
        this.shape = shape;
        this.found = found;
    }

    /** Returns whether a command runs an interpreter such as Python. */
    boolean runsInterpreter() {
        return interpreted;
    }

    /** Returns whether a command runs an unknown program by its path. */
    boolean runsBinary() {
        return compiled;
    }

    boolean runsBinaryWithSrun() {
        return srunOfCompiled;
    }

    /**
     * Returns whether the job prepares for CUDA or runs an experiment, as small trainings on CPUs do. That is too weak
     * to decide a type.
     */
    boolean suggestsAModel() {
        return model;
    }

    /** Returns the MPI module that the job loads, or an empty string. */
    String mpiModule() {
        return mpiModule;
    }

    /** Returns the module of a machine-learning framework that the job loads, or an empty string. */
    String framework() {
        return framework;
    }

    void read(List<String> words) {
        String first = Programs.name(words.get(0));
        if (first.equals("module") || first.equals("ml") || first.equals("spack")) {
            if (words.size() > 1 && !words.get(1).equals("unload")) {
                words.forEach(this::module);
            }
        } else if (MPI_COMPILERS.contains(first)) {
            report(Rank.CONTEXT, JobType.JOB_TYPE_HPC, "compiles with", first);
        } else if (words.size() < 2 || !Programs.WRAPPERS.contains(first) || !SETUP.contains(words.get(1))) {
            command(words);
        }
    }

    private void module(String word) {
        for (String part : word.split("/", 4)) {
            String name = Programs.name(part);
            model |= name.startsWith("cuda");
            if (Programs.MPI_MODULES.contains(name) || name.startsWith("openmpi")) {
                mpiModule = word;
            } else if (Programs.FRAMEWORKS.contains(name)) {
                framework = word;
            } else {
                Programs.typeOf(name)
                        .filter(type -> type != JobType.JOB_TYPE_SERVICE)
                        .ifPresent(type -> report(Rank.CONTEXT, type, "loads the module", word));
            }
        }
    }

    /** Reads one command, skipping wrappers, launchers and their options until it finds the program. */
    private void command(List<String> words) {
        String mpiLauncher = "";
        boolean python = false;
        boolean srun = false;
        for (int at = 0; at < words.size(); at++) {
            String word = words.get(at);
            String name = Programs.name(word);
            if (word.startsWith("-") || word.indexOf('=') >= 0 || name.equals("$")) {
                continue;
            }
            if (Programs.TRAINING_LAUNCHERS.contains(name)) {
                python = true;
                report(Rank.OPTIONS, JobType.JOB_TYPE_AI_TRAINING, "launched by", name);
            } else if (Programs.MPI_LAUNCHERS.contains(name)) {
                mpiLauncher = name;
            } else if (Programs.isInterpreter(name)) {
                interpreted = true;
                python |= Programs.isPython(name);
            } else if (Programs.WRAPPERS.contains(name)) {
                srun |= name.equals("srun");
            } else if (Programs.HOUSEKEEPING.contains(name) && !name.equals(".")) {
                return;
            } else if (at == 0 || isProgram(word, name) || words.get(at - 1).equals(python ? "-m" : "srun")) {
                boolean binary = !python && word.indexOf('/') >= 0 && !name.endsWith(".sh") && !name.endsWith(".py");
                compiled |= binary;
                srunOfCompiled |= binary && srun;
                python |= name.endsWith(".py");
                interpreted |= python;
                program(word.substring(word.lastIndexOf('/') + 1), words.subList(at + 1, words.size()));
                break;
            }
        }
        words.forEach(this::option);
        // Python on accelerators uses MPI for training as often as for simulation.
        if (!mpiLauncher.isEmpty() && !(python && shape.accelerated())) {
            report(Rank.TOOL, JobType.JOB_TYPE_HPC, "launched by", mpiLauncher);
        }
    }

    /** Returns whether the word is a program rather than the value of a wrapper's option. */
    private static boolean isProgram(String word, String name) {
        int dot = name.lastIndexOf('.');
        return Programs.typeOf(name).isPresent()
                || (dot > 0 && SCRIPT_SUFFIXES.contains(name.substring(dot + 1)))
                || (word.startsWith("./") && dot < 0);
    }

    private void program(String file, List<String> arguments) {
        String name = Programs.name(file);
        model |= name.equals("main.py") || name.contains("experiment");
        int dot = name.indexOf('.');
        Optional<JobType> known = Programs.typeOf(name)
                .or(() -> dot > 0 && !name.endsWith(".py") && !name.endsWith(".sh")
                        ? Programs.typeOf(name.substring(0, dot))
                        : Optional.empty());
        if (!arguments.isEmpty() && NOT_SERVING.contains(arguments.get(0))) {
            return;
        }
        Optional<JobType> type =
                known.or(() -> Keywords.ofName(name.equals("test.py") ? "eval" : file, shape.accelerated()));
        type.ifPresent(its -> reportProgram(its, file));
        if (type.isEmpty()) {
            mode(file, arguments);
        }
    }

    /** Reports a subcommand or option that selects what a general-purpose program does. */
    private void mode(String file, List<String> arguments) {
        boolean operands = true;
        for (int at = 0; at < arguments.size(); at++) {
            String word = arguments.get(at);
            int equals = word.indexOf('=');
            boolean option = word.startsWith("-") || equals > 0;
            operands &= !option && at < 2;
            String name = option ? Keywords.optionName(word) : "";
            String next = at + 1 < arguments.size() ? arguments.get(at + 1) : "-";
            if (operands && word.chars().allMatch(Character::isLetter)) {
                reportMode(word, file + " " + word);
            } else if (Keywords.isMode(name)) {
                String value = equals > 0 ? word.substring(equals + 1) : next;
                reportMode(value, file + " " + (equals > 0 ? word : word + " " + value));
            } else if (MODE_FLAGS.contains(name)
                    && equals < 0
                    && (next.startsWith("-") || next.equalsIgnoreCase("true"))) {
                reportMode(name.replace("dotrain", "train").replace("only", ""), file + " " + word);
            }
        }
    }

    private void reportMode(String mode, String shown) {
        Keywords.ofName(mode.equals("test") ? "eval" : mode, shape.accelerated())
                .ifPresent(type -> reportProgram(type, shown));
    }

    /** Reports a program. One that prepares data ranks lower, since jobs of every type do that first. */
    private void reportProgram(JobType type, String shown) {
        report(type == JobType.JOB_TYPE_BATCH ? Rank.TOOL : Rank.PROGRAM, type, "runs", shown);
    }

    private void option(String word) {
        model |= word.equals("--nv");
        int equals = word.indexOf('=');
        if (word.startsWith("-") || equals > 0) {
            Keywords.ofOption(Keywords.optionName(word))
                    .filter(type -> type == JobType.JOB_TYPE_AI_TRAINING || shape.accelerated())
                    .ifPresent(type -> report(
                            Rank.OPTIONS, type, "has the option", equals > 0 ? word.substring(0, equals) : word));
        }
    }

    private void report(Rank rank, JobType type, String what, String word) {
        found.accept(Evidence.of(rank, type, what, word));
    }
}
