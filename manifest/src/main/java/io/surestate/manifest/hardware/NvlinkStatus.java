package io.surestate.manifest.hardware;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Counts the links of one GPU in the output of {@code nvidia-smi nvlink -s}. A link that sleeps to save power counts as active.
 *
 * @param inactive is 1 if the tool says only that all links are inactive
 */
public record NvlinkStatus(int active, int inactive) {
    public static final NvlinkStatus NONE = new NvlinkStatus(0, 0);
    public static final List<String> ARGUMENTS = List.of("nvlink", "-s");

    private static final Pattern LINK = Pattern.compile("Link [0-9]{1,3}: (.*)");
    private static final Pattern INACTIVE = Pattern.compile("(?i)<?inactive>?");
    private static final Pattern ALL_INACTIVE = Pattern.compile("(?i).*all links are inactive.*");

    /** Returns the status by the GPU's UUID. It omits a GPU of whose links the tool says nothing. */
    public static Map<String, NvlinkStatus> read(String output) {
        Map<String, NvlinkStatus> gpus = new HashMap<>();
        String gpu = "";
        for (String line : output.lines().map(String::strip).toList()) {
            Matcher heading = NvlinkCounters.GPU.matcher(line);
            Matcher link = LINK.matcher(line);
            if (heading.matches()) {
                gpu = heading.group(1);
            } else if (link.matches() && !INACTIVE.matcher(link.group(1)).matches()) {
                gpus.merge(gpu, new NvlinkStatus(1, 0), NvlinkStatus::plus);
            } else if (link.matches() || ALL_INACTIVE.matcher(line).matches()) {
                gpus.merge(gpu, new NvlinkStatus(0, 1), NvlinkStatus::plus);
            }
        }
        gpus.remove("");
        return Map.copyOf(gpus);
    }

    private NvlinkStatus plus(NvlinkStatus other) {
        return new NvlinkStatus(active + other.active, inactive + other.inactive);
    }
}
