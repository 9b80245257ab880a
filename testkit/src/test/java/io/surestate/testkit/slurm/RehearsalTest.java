package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code ssctl diff --replay} on the history of two nodes with two cores each. */
@Tag("slurm")
class RehearsalTest extends TwoNodeSlurm {
    @Override
    boolean needsHosts() {
        return false;
    }

    private JsonNode json(String name) throws IOException {
        return new ObjectMapper().readTree(project.resolve(name + ".json").toFile());
    }

    private double wait(String name, String rules) throws IOException {
        return json(name).at("/effects/0/" + rules + "/meanWaitSeconds").asDouble();
    }

    @Test
    void theHistoryIsReplayedUnderChangedRulesAndOnOtherNodes() throws Exception {
        List<String> printed = run("""
                echo 'jobclass: {name: batch, default: true, nodes: [n1, n2]}' | admin ssctl apply -f - >&2
                admin ssctl node cordon n2 --reason repair >&2
                sbatch -QW -a 1-6 -c2 --wrap 'sleep 2'
                admin ssctl node uncordon n2 >&2
                sbatch -QW -J wide -N2 --wrap true
                replay() { admin ssctl diff --replay 1h "$@"; }
                replay --nodes n1=+5 -o json >more.json
                admin ssctl export >history.jsonl
                replay --history history.jsonl -o json >exported.json
                echo 'jobclass: {name: batch, default: true, nodes: [n1, n2], maxJob: {nodes: 1}}' >narrow.yaml
                replay -f narrow.yaml | tee /dev/stderr | grep -A1 ^Refused | sed 's/wide-[a-z0-9]*/wide/' | cut -c1-25
                ssctl diff --replay 1h 2>&1 | grep -o PERMISSION_DENIED
                """);

        assertThat(printed).containsExactly("Refused: 1 job", "  research/wide  nodes: 2", "PERMISSION_DENIED");
        assertThat(json("more").at("/effects/0/jobs").asInt()).isEqualTo(7);
        // Without the outage of n2, the jobs would wait less than half as long.
        assertThat(wait("more", "present"))
                .isGreaterThan(0.6 * wait("more", "recorded"))
                .isEqualTo(wait("exported", "present"));
        assertThat(wait("more", "proposed")).isLessThan(0.2 * wait("more", "present"));
    }
}
