package io.surestate.slurm.report;

import io.surestate.api.v1.UsageAmounts;
import io.surestate.command.input.Values;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Lists the resources that sreport counts. */
public enum ReportedTres {
    CPU("cpu", UsageAmounts::getCpuMillisHeld),
    GPU("gres/gpu", UsageAmounts::getDeviceMillisHeld);

    final String label;
    private final ToLongFunction<UsageAmounts> millis;

    ReportedTres(String label, ToLongFunction<UsageAmounts> millis) {
        this.label = label;
        this.millis = millis;
    }

    long millis(UsageAmounts amounts) {
        return millis.applyAsLong(amounts);
    }

    /** Parses the value of {@code --tres}. */
    public static List<ReportedTres> parse(String option, String text) {
        if (text.equalsIgnoreCase("all")) {
            return List.of(values());
        }
        return Stream.of(text.split(",", -1))
                .map(name -> Stream.of(values())
                        .filter(tres -> tres.label.equalsIgnoreCase(name))
                        .findFirst()
                        .orElseThrow(() -> Values.bad(option, name, "cpu, gres/gpu or all")))
                .distinct()
                .toList();
    }
}
