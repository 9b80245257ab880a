package io.surestate.agent.device;

import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.NvidiaWarnings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs {@code nvidia-smi} so that one lost GPU does not hide the others. A command that includes a lost GPU prints nothing else, and no
 * GPU can then be chosen by its UUID. But {@code -L} still lists the others, and they can be chosen by index. Not thread-safe.
 */
public record NvidiaSmi(Program program) {
    private static final Pattern LISTED = Pattern.compile("(?m)^GPU (\\d{1,4}): .*\\(UUID: (\\S+)\\)\\s*$");

    /** Asks about all GPUs. If some are lost, the result is a failure whose output has their messages, and the answer for the others. */
    public Program.Result query(List<String> arguments) {
        Program.Result result = program.run(arguments);
        if (!(result instanceof Program.Failed failed)
                || !isBlinded(failed)
                || failed.printed().text().contains("</gpu>")) {
            return result;
        }
        Program.Output list = SmiSource.printed(program.run(List.of("-L")));
        Collection<String> survivors = indexes(list).values();
        if (survivors.isEmpty()) {
            return result;
        }
        List<String> chosen = new ArrayList<>(arguments);
        chosen.addAll(List.of("-i", String.join(",", survivors)));
        // Only the list names every lost GPU.
        String messages = Stream.of(failed.printed(), list)
                .flatMap(printed ->
                        Stream.concat(printed.text().lines(), printed.errors().lines()))
                .filter(NvidiaWarnings::namesLostGpu)
                .distinct()
                .collect(Collectors.joining("\n", "", "\n"));
        Program.Output others = SmiSource.printed(program.run(chosen));
        return new Program.Failed(
                failed.reason(), new Program.Output(messages + others.text(), others.errors()), false);
    }

    /** Changes one GPU. */
    public void execute(String uuid, List<String> arguments) throws IOException {
        try {
            program.execute(choosing(uuid, arguments));
        } catch (IOException refused) {
            Program.Result list = program.run(List.of("-L"));
            String index = indexes(SmiSource.printed(list)).get(uuid);
            if (index == null || !isBlinded(SmiSource.printed(list))) {
                throw refused;
            }
            program.execute(choosing(index, arguments));
        }
    }

    private static List<String> choosing(String gpu, List<String> arguments) {
        return Stream.concat(Stream.of("-i", gpu), arguments.stream()).toList();
    }

    private static boolean isBlinded(Program.Failed failed) {
        return !failed.timedOut() && isBlinded(failed.printed());
    }

    private static boolean isBlinded(Program.Output printed) {
        return NvidiaWarnings.namesLostGpu(printed.text() + printed.errors());
    }

    /** Returns the index of each listed GPU by its UUID, in their order. */
    private static Map<String, String> indexes(Program.Output list) {
        Map<String, String> indexes = new LinkedHashMap<>();
        LISTED.matcher(list.text()).results().forEach(gpu -> indexes.put(gpu.group(2), gpu.group(1)));
        return indexes;
    }
}
