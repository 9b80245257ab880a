package io.surestate.agent.power;

import io.surestate.agent.device.NvidiaSmi;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The power limits of NVIDIA GPUs. Not thread-safe. */
record NvidiaLimits(Program smi) implements LimitSource {
    private static final List<String> QUERY =
            List.of("--query-gpu=uuid,power.min_limit,power.limit", "--format=csv,noheader,nounits");
    private static final String WATTS = "([0-9]{1,6}(?:\\.[0-9]{1,3})?)";
    private static final Pattern ROW = Pattern.compile("([\\w-]{1,80}), *(?:" + WATTS + "|\\[[^,]*]), *" + WATTS);

    @Override
    public String prefix() {
        return Limit.GPU;
    }

    @Override
    public Map<String, Limit> read() throws IOException {
        Program.Result result = new NvidiaSmi(smi).query(QUERY);
        Map<String, Limit> limits = new TreeMap<>();
        // The query fails if one GPU is lost, and still has the others.
        String text = result instanceof Program.Output output
                ? output.text()
                : result instanceof Program.Failed failed ? failed.printed().text() : "";
        text.lines()
                .map(line -> ROW.matcher(line.strip()))
                .filter(Matcher::matches)
                .forEach(row ->
                        limits.put(Limit.GPU + row.group(1), new Limit(watts(row.group(2)), watts(row.group(3)))));
        if (limits.isEmpty() && result instanceof Program.Failed failed && !text.contains("No devices were found")) {
            throw new IOException(failed.reason());
        }
        return limits;
    }

    private static long watts(@Nullable String text) {
        return text == null ? 0 : (long) Math.ceil(Double.parseDouble(text));
    }

    @Override
    public void set(String id, long watts) throws IOException {
        new NvidiaSmi(smi).execute(id.substring(Limit.GPU.length()), List.of("-pl", Long.toString(watts)));
    }
}
