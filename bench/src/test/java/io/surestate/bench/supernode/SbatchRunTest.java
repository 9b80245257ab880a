package io.surestate.bench.supernode;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The commands are those of a cluster that starts each job at once, and needs a pause to stop one. */
class SbatchRunTest {
    private final List<String> queue = new ArrayList<>();
    private final List<String> stopping = new ArrayList<>();
    private int submitted;

    @Test
    void noJobArrivesWhileOthersStop() {
        Racks racks = Racks.parse("4xnvl72");
        Mix mix = new SyntheticMix(racks, 0.9, Duration.ofMinutes(15).toMillis(), 1);

        new SbatchRun(racks, mix, this::answer, pause -> {
                    queue.removeAll(stopping);
                    stopping.clear();
                })
                .play(Duration.ofHours(4).toMillis());

        assertThat(queue).hasSizeBetween(1, submitted - 1);
    }

    private String answer(String command) {
        List<String> words = List.of(command.split(" "));
        return switch (words.get(0)) {
            case "sbatch" -> {
                assertThat(stopping).isEmpty();
                queue.add(Integer.toString(++submitted));
                yield Integer.toString(submitted);
            }
            case "scancel" -> {
                stopping.addAll(words.subList(1, words.size()));
                yield "";
            }
            case "squeue" ->
                queue.stream()
                        .map(id -> command.endsWith("%i") ? id : id + ",RUNNING,fake-0")
                        .collect(Collectors.joining("\n"));
            default -> "fake-0";
        };
    }
}
