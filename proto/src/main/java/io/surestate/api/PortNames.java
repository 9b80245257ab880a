package io.surestate.api;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** The names in a job's {@code ports}, and the variables that they become. */
public final class PortNames {
    public static final String MASTER_PREFIX = "SURESTATE_MASTER_PORT_";

    private static final String NUMBERED = "resv-";

    private PortNames() {}

    /** The names for Slurm's {@code --resv-ports}. */
    public static List<String> numbered(int count) {
        return IntStream.range(0, count).mapToObj(index -> NUMBERED + index).toList();
    }

    /**
     * A task's variables.
     *
     * @param first of the ports on the task's node
     * @param masterFirst of those on the node of rank 0
     */
    public static Map<String, String> variables(List<String> names, int first, int masterFirst) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (int at = 0; at < names.size(); at++) {
            String name = names.get(at).toUpperCase(Locale.ROOT).replace('-', '_');
            variables.put("SURESTATE_PORT_" + name, Integer.toString(first + at));
            variables.put(MASTER_PREFIX + name, Integer.toString(masterFirst + at));
        }
        int from = names.indexOf(NUMBERED + 0);
        if (from >= 0) {
            int to = from;
            while (to + 1 < names.size() && names.get(to + 1).equals(NUMBERED + (to + 1 - from))) {
                to++;
            }
            variables.put("SLURM_STEP_RESV_PORTS", (first + from) + (to == from ? "" : "-" + (first + to)));
        }
        return variables;
    }
}
