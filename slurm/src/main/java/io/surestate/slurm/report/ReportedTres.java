package io.surestate.slurm.report;

import io.surestate.api.v1.UsageAmounts;
import io.surestate.command.input.Values;
import java.util.List;
import java.util.stream.Stream;

/** Lists the resources that sreport counts. */
public enum ReportedTres {
    CPU("cpu"),
    GPU("gres/gpu");

    final String label;

    ReportedTres(String label) {
        this.label = label;
    }

    long millis(UsageAmounts amounts) {
        return this == CPU ? amounts.getCpuMillisHeld() : amounts.getDeviceMillisHeld();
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
