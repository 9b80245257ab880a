package io.surestate.dist.behavior;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Everyday command lines and job scripts do on this build what they did on each release. The cases and the corrections are in {@code
 * src/test/resources/behavior}.
 */
@Tag("upgrades")
class ReleasedBehaviorIT {
    /** The releases to compare. The option {@code -Dbehavior.releases=0.6.0,0.7.0} selects some, since each takes minutes. */
    static final List<String> COMPARED =
            List.of(System.getProperty("behavior.releases", String.join(",", Recorder.RELEASES))
                    .split(",", -1));

    private static final Map<String, Recording> RELEASES = new HashMap<>();

    /** These recordings of this build are by the release from which it took the cluster, and with it the edition of strict mode. */
    private static final Map<String, Recording> UPGRADED = new HashMap<>();

    @BeforeAll
    static void runTheCases() throws IOException, InterruptedException {
        assertThat(COMPARED).isSubsetOf(Recorder.RELEASES);
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can make the namespaces");
        assumeTrue(Files.exists(Path.of("/usr/bin/mpirun.openmpi")), "Open MPI is missing: run .ci/packages");
        for (String version : COMPARED) {
            RELEASES.put(version, Recorder.ofRelease(version));
        }
        for (String version : COMPARED) {
            // Version 0.4.0 has no strict mode and creates every cluster, so it needs no run of its own.
            String origin = version.equals("0.4.0") ? "0.5.0" : version;
            if (!UPGRADED.containsKey(origin)) {
                UPGRADED.put(origin, Recorder.ofThisBuild(origin));
            }
            UPGRADED.put(version, UPGRADED.get(origin));
        }
    }

    private static void assumeCompared(String... versions) {
        assumeTrue(COMPARED.containsAll(List.of(versions)), "behavior.releases leaves out a release of this test");
    }

    private static Corrections corrections() throws IOException {
        return Corrections.parse(Files.readAllLines(Recorder.CASES.resolve("corrections.txt")));
    }

    @ParameterizedTest
    @FieldSource("COMPARED")
    void everyCaseSucceedsOrFailsAsItDeclares(String version) {
        assertThat(UPGRADED.get(version).cases())
                .hasSizeGreaterThan(200)
                .allSatisfy((name, outcome) -> assertThat(outcome.isAsDeclared())
                        .as("%s: %s", name, outcome)
                        .isTrue());
    }

    @ParameterizedTest
    @FieldSource("COMPARED")
    void everyDifferenceFromAReleaseIsACorrection(String version) throws IOException {
        List<String> problems =
                corrections().problems(version, RELEASES.get(version).differences(UPGRADED.get(version)));

        assertThat(problems)
                .withFailMessage(
                        "Restore the old result, or add each line to corrections.txt with the reason why that was wrong:%n%s",
                        String.join("\n", problems))
                .isEmpty();
    }

    @Test
    void everyCorrectionIsOfAComparedRelease() throws IOException {
        assertThat(corrections().entries())
                .extracting(Corrections.Entry::release)
                .isSubsetOf(Recorder.RELEASES);
    }

    @Test
    void theCasesTellTheEditionsApart() {
        assumeCompared("0.5.0", "0.6.0");
        assertThat(String.join("\n", UPGRADED.get("0.5.0").differences(UPGRADED.get("0.6.0"))))
                .contains(
                        "sinfo -V",
                        "--tmp=900T",
                        "gres/gpu:2",
                        "scancel -s USR1",
                        "AssocID",
                        "None assigned",
                        "sacct -nXPT",
                        "${array}_2",
                        "HetJobId",
                        "MARK=caller",
                        "Segmentation fault",
                        "CANCELLED AT");
    }

    /** Version 0.5.0 takes the place of this build, and has a known break in each of these cases. */
    @Test
    void theComparisonFindsTheBreaksOfARelease() throws IOException {
        assumeCompared("0.4.0", "0.5.0");
        List<String> problems =
                corrections().problems("0.4.0", RELEASES.get("0.4.0").differences(RELEASES.get("0.5.0")));

        assertThat(String.join("\n", problems))
                .contains(
                        "cat mpi.out => exit code was 0, is 1",
                        "cat unbuffered => output was a\\nb\\nc",
                        "sbatch -W driver.sh => exit code was 0",
                        "npu-0 => RANK_TABLE_FILE was",
                        "service.yaml => exit code was 0, is 5",
                        "scancel -w \"n[1-3]\" => exit code was 0, is 1",
                        "before_the_server_listens ssctl get nodes -o name => exit code was 0, is 3",
                        "SBATCH_MEM_PER_CPU=500M sbatch => output was wrap|500M",
                        "grep ^of- => output was of-root\\n, is of-bob");
    }
}
