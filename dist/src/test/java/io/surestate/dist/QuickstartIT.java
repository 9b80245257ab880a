package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's first command, for real. */
@Tag("packaging")
class QuickstartIT {
    @TempDir
    private Path directory;

    @Test
    void survivesItsLeaderAndItsNodeAndLeavesNothingBehind() {
        Shell.Result result = new Shell(Map.of()).run("./ssctl quickstart --dir " + directory.resolve("q"), 900);
        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(result.output()).contains("SUCCEEDED");
        for (String program : List.of("ssctl", "surestated", "surestate-agent")) {
            assertThat(Path.of("target/surestate/lib", program + ".jsa"))
                    .as("class-data archive")
                    .exists();
        }
        assertThat(ProcessHandle.allProcesses()
                        .map(process -> process.info().commandLine().orElse(""))
                        .filter(line -> line.contains(directory.toString())))
                .isEmpty();
    }

    /** The servers are paused from the job's end until the quickstart says that it waits for them. */
    @Test
    void waitsForServersThatAreSlowToAnswer() throws IOException {
        Path script = Files.writeString(directory.resolve("pause.sh"), """
                set -o pipefail
                ./ssctl quickstart --dir "$1" 2>&1 | while read -r line; do
                  echo "$line"
                  case $line in
                    *'running again'*) servers=$(pgrep -f "$1/server-") ;;
                    *' SUCCEEDED') [[ $paused ]] || { kill -STOP $servers && paused=1; } ;;
                    *'waiting for: '*) [[ -z $paused ]] || { kill -CONT $servers && echo continued; } ;;
                  esac
                done
                """);

        Shell.Result result = new Shell(Map.of()).run("bash " + script + " " + directory.resolve("q"), 900);

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(result.output()).containsSubsequence("SUCCEEDED", "continued", "all steps passed");
    }
}
