package io.surestate.agent.progress;

import io.surestate.api.v1.ProcessState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the ranks among the processes of a task, by the variables of the launcher that started them. May block. */
record RankProcesses(Members members) {
    /** The number of a rank that is its whole task. */
    static final int TASK = -1;

    /** The innermost comes first: torchrun may run in a step, and mpirun in a batch script. */
    private static final List<Launcher> LAUNCHERS = List.of(
            new Launcher("TORCHELASTIC_RUN_ID", "RANK", "WORLD_SIZE"),
            new Launcher("OMPI_COMM_WORLD_SIZE", "OMPI_COMM_WORLD_RANK", "OMPI_COMM_WORLD_SIZE"),
            new Launcher("PMI_SIZE", "PMI_RANK", "PMI_SIZE"),
            new Launcher("SURESTATE_STEP", "SLURM_PROCID", "SLURM_STEP_NUM_TASKS"));

    /** They only wait for the program. */
    private static final Pattern WRAPPER = Pattern.compile(
            "(ba|da|z|k|t?c)?sh|env|time(out)?|cat|tee|sleep|runc.*|crun|catatonit|tini.*|docker-init|dumb-init|\\.?init"
                    + "|nsys.*|ncu|perf|strace|gdb|uv|pixi|(micro)?mamba|conda|make|flock|xargs|sudo|apptainer|singularity"
                    + "|starter.*|surestate-.*");

    /** @param mark a variable that only it sets */
    private record Launcher(String mark, String rank, String size) {}

    private record Described(Member member, Map<String, String> variables) {
        /** Returns -1 if the variable has no number. */
        int number(String name) {
            String value = variables.getOrDefault(name, "");
            return value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : -1;
        }
    }

    /**
     * One rank.
     *
     * @param worldSize how many its launcher started, or 0
     * @param pid of its main process
     * @param name of that process
     */
    record Rank(int number, int worldSize, long pid, String name, ProcessState state) {}

    static boolean isRank(Member member) {
        Map<String, String> variables = member.variables();
        return LAUNCHERS.stream().anyMatch(launcher -> variables.containsKey(launcher.mark()));
    }

    /** Returns them by number. */
    List<Rank> find() {
        List<Described> programs = members.all().stream()
                .filter(member -> !member.isSurestate())
                .map(member -> new Described(member, member.variables()))
                // The placeholders and daemons of Open MPI under srun.
                .filter(one -> !one.variables().containsKey("SURESTATE_MPI_DIR"))
                .toList();
        for (Launcher launcher : LAUNCHERS) {
            Map<Integer, List<Described>> byRank = programs.stream()
                    .filter(one -> one.variables().containsKey(launcher.mark()) && one.number(launcher.rank()) >= 0)
                    .collect(Collectors.groupingBy(
                            one -> one.number(launcher.rank()), TreeMap::new, Collectors.toList()));
            if (!byRank.isEmpty()) {
                return byRank.entrySet().stream()
                        .map(entry -> ofLargestWorld(entry.getKey(), entry.getValue(), launcher))
                        .toList();
            }
        }
        List<Member> all = programs.stream().map(Described::member).toList();
        // A launcher that numbers no ranks has nothing but visitors on the other nodes.
        List<Member> own = all.stream().filter(one -> !members.isVisitor(one)).toList();
        return all.isEmpty() ? List.of() : List.of(rank(TASK, 0, own.isEmpty() ? all : own));
    }

    /** A smaller step that runs beside the training, such as a monitor, has ranks of the same numbers. */
    private Rank ofLargestWorld(int number, List<Described> processes, Launcher launcher) {
        int size = processes.stream()
                .mapToInt(one -> one.number(launcher.size()))
                .max()
                .orElseThrow();
        return rank(
                number,
                Math.max(0, size),
                processes.stream()
                        .filter(one -> one.number(launcher.size()) == size)
                        .map(Described::member)
                        .toList());
    }

    /** A process that is stopped stops its rank. */
    private Rank rank(int number, int worldSize, List<Member> processes) {
        Member main = mainOf(processes);
        ProcessState state =
                switch (processes.stream().anyMatch(member -> member.stat().isStopped())
                        ? 'T'
                        : main.stat().state()) {
                    case 'T' -> ProcessState.PROCESS_STATE_STOPPED;
                    case 'D' -> ProcessState.PROCESS_STATE_UNINTERRUPTIBLE;
                    case 'R' -> ProcessState.PROCESS_STATE_RUNNING;
                    default -> ProcessState.PROCESS_STATE_SLEEPING;
                };
        return new Rank(number, worldSize, main.pid(), main.stat().name(), state);
    }

    /**
     * Data loaders and other helpers descend from the main process, or are younger. Of programs that a script starts side by side,
     * Python is the likeliest; its processes may have any name.
     */
    private Member mainOf(List<Member> processes) {
        List<Member> programs = processes.stream()
                .filter(member -> !member.isMonitor()
                        && !WRAPPER.matcher(member.stat().name()).matches()
                        && !member.executable().matches("(ba|da|z|k|t?c)?sh"))
                .toList();
        return programs.stream()
                .filter(member -> member.executable().startsWith("python"))
                .filter(member -> members.lineage(member).skip(1).noneMatch(programs::contains))
                .findFirst()
                .orElse(programs.isEmpty() ? processes.get(0) : programs.get(0));
    }
}
