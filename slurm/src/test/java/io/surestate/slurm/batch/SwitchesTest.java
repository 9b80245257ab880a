package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobSpec;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.Script;
import io.surestate.slurm.options.SlurmOptions;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwitchesTest {
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private final Submitter submitter =
            new Submitter(environment, Path.of("/proj"), ZonedDateTime.parse("2027-01-01T00:00Z"), warnings::add);
    private final Script script = Script.of("job.sh", "#!/bin/sh\n");

    private final SbatchJobTest cluster = new SbatchJobTest();

    /** Returns the job's domains, and its wait in seconds if it states one. */
    private String waitOf(SlurmOptions options) {
        JobSpec spec = new SbatchJob(script, options, submitter, cluster).spec(List.of(), Map.of());
        return spec.getMaxDomains() + (spec.hasDomainWaitMillis() ? " " + spec.getDomainWaitMillis() / 1_000 : "");
    }

    private String sbatch(String option) {
        return waitOf(SbatchOptions.merge(script, SbatchOptions.SBATCH.parse(List.of(option)), submitter));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1",
        "1@, 1",
        "2@30, 2 1800",
        "1@1:30, 1 90",
        "1@1-2, 1 93600",
        "1@0, 1 0",
        "0@5, 0",
        "1@infinite, 1 31536000",
        "20000@999-0, 10000 31536000"
    })
    void takesSlurmsForms(String value, String wait) {
        assertThat(sbatch("--switches=" + value)).isEqualTo(wait);
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"one", "-1", "1@soon", "1@-5m", "@5"})
    void onlyWarnsOfAMalformedValue(String value) {
        assertThat(sbatch("--switches=" + value)).isEqualTo("0");
        assertThat(warnings).singleElement().asString().contains("ignored", "--switches");
    }

    @Test
    void eachCommandHasItsVariables() {
        Map.of("SBATCH", "1", "SALLOC", "2", "SLURM", "3")
                .forEach((prefix, value) ->
                        environment.putAll(Map.of(prefix + "_REQ_SWITCH", value, prefix + "_WAIT4SWITCH", value)));
        SlurmOptions srun = SbatchOptions.SRUN.parse(List.of("-N4"));
        SbatchOptions.completeForSrun(srun, submitter);
        SlurmOptions salloc = SbatchOptions.mergeForSalloc(SbatchOptions.SALLOC.parse(List.of("-N4")), submitter);
        assertThat(List.of(sbatch("-N4"), waitOf(salloc), waitOf(srun), sbatch("--switches=4@4")))
                .containsExactly("1 60", "2 120", "3 180", "4 240");
    }

    @ParameterizedTest
    @CsvSource({
        "--switches=1 --immediate, 1 0",
        "--switches=1@30 --immediate=1, 1 0",
        "--switches=1@30 --immediate=60, 1 30",
        "--switches=1@1 --immediate=9000, 1 60",
        "--switches=1 --immediate=9000, 1 300",
        "--immediate=60, 0 0"
    })
    void theWaitEndsInTimeForImmediate(String line, String wait) {
        List<String> words = List.of(line.split(" ", -1));
        SlurmOptions srun = SbatchOptions.SRUN.parse(words);
        SbatchOptions.completeForSrun(srun, submitter);
        SlurmOptions salloc = SbatchOptions.mergeForSalloc(SbatchOptions.SALLOC.parse(words), submitter);
        assertThat(List.of(waitOf(salloc), waitOf(srun))).containsOnly(wait);
    }
}
