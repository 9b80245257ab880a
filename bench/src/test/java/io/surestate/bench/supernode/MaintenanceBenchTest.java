package io.surestate.bench.supernode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("slow")
class MaintenanceBenchTest {
    /** The repairs alone idle 288 GPUs for half an hour. */
    private static final int REPAIR_HOURS = 144;

    @Test
    void bothUpdatesReachEveryNodeAndTheRollingOneIdlesLess() {
        StringWriter out = new StringWriter();

        new CommandLine(new MaintenanceBench())
                .setOut(new PrintWriter(out))
                .execute("--fake-nodes=4xnvl72", "--limits=EXACT", "--seeds=1", "--hours=40", "--max-unavailable=1");

        List<String[]> updates = out.toString()
                .lines()
                .skip(3)
                .map(row -> row.replace(",", "").split(" \\| "))
                .toList();
        assertThat(updates).extracting(row -> row[2] + " " + row[3]).containsExactly("72 0", "72 0");
        assertThat(Integer.parseInt(updates.get(1)[5]))
                .isGreaterThanOrEqualTo(REPAIR_HOURS)
                .isLessThan(Integer.parseInt(updates.get(0)[5]));
    }
}
