package io.surestate.command.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobSpec;
import io.surestate.command.Caller;
import io.surestate.command.FileStatus;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutputPathsTest implements Caller {
    /** This says whether each file that the caller sees is writable. The caller cannot search /closed. */
    private static final Map<String, Boolean> FILES = Map.of(
            "/",
            false,
            "/.",
            false,
            "/own",
            true,
            "/own/locked",
            false,
            "/data",
            false,
            "/data/open",
            true,
            "/closed",
            false);

    @Override
    public Optional<FileStatus> status(Path file) {
        return Optional.ofNullable(FILES.get(file.toString())).map(writable -> new FileStatus(0, writable));
    }

    @ParameterizedTest
    @CsvSource({
        "/own,slurm-%j.out,0",
        "/own,new/logs/out,0",
        "/own,locked,1",
        "/data,slurm-%j.out,1",
        "/data,'',0",
        "/data,open,0",
        "/own,/closed/logs/out,1",
        "/own,/scratch/out,0",
        "'',out,0"
    })
    void warnsOnceOfAFileThatIsForbiddenAndNotJustMissing(String directory, String name, int count) {
        JobSpec.Builder spec = JobSpec.newBuilder();
        spec.addGroupsBuilder().setSubmitDir(directory).setOutput(name).setError(name);
        List<String> warnings = new ArrayList<>();

        OutputPaths.check(
                spec.build(),
                new Submitter(Map.of(), Path.of("/"), this, ZonedDateTime.parse("2027-01-01T00:00Z"), warnings::add));

        assertThat(warnings).hasSize(count).allMatch(warning -> warning.contains(name));
    }
}
