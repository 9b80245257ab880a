package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs an agent and a server in an ARM64 machine, which boots once for all cases. CONTRIBUTING.md says what the machine needs. */
@Tag("packaging")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArmIT {
    private static final String MACHINE = "SURESTATE_ARM_MACHINE";
    private static final long SECONDS_MAX = 3_600;

    private List<String> guest;
    private List<String> jobs;
    private List<String> tenantsWritten;

    @BeforeAll
    void runMachine(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        Shell shell = new Shell(Map.of("DIRECTORY", directory.toString()));
        assumeTrue(System.getenv(MACHINE) != null, MACHINE + " names no program that runs a script on ARM64");
        assumeTrue(System.getProperty("os.arch").equals("amd64"), "the data directory must be written on x86-64");
        assumeTrue(shell.run("unshare --net true", 60).exit() == 0, "only root can make the network namespace");

        Shell.Result host = shell.run(
                "unshare --net dist/src/test/resources/arm/host \"$" + MACHINE
                        + "\" \"$PWD/dist/target/surestate\" \"$DIRECTORY\"",
                SECONDS_MAX);

        assertThat(host.exit())
                .as("%s%nThe logs are in %s.", host.output(), directory)
                .isZero();
        guest = Files.readAllLines(directory.resolve("guest.out"));
        jobs = Files.readAllLines(directory.resolve("jobs.out"));
        tenantsWritten = Files.readAllLines(directory.resolve("tenants.x86"));
        assertThat(guest).contains("machine: aarch64");
    }

    @Test
    void aBatchScriptAndItsStepsRunAsAnOrdinaryAccount() {
        assertThat(guest).contains("script: aarch64 alice", "step: alice", "parked step: ran");
        assertThat(jobs).contains("sbatch: 0");
    }

    @Test
    void containerStepsRunInTheImageOfTheirPlatform() {
        assertThat(guest).contains("layout step: arm64 5001 0", "squashfs step: arm64 0 0");
    }

    @Test
    void aJobWithAnImageRunsUnderASeccompFilter() {
        assertThat(jobs).contains("image job: arm64 5001 2");
    }

    @Test
    void aServerOpensAndExtendsTheDataOfAnX86Server() {
        List<String> expected = new ArrayList<>(tenantsWritten);
        expected.add("tenant/on-arm");

        assertThat(tenantsWritten).contains("tenant/in-snapshot-100", "tenant/in-log");
        assertThat(guest).contains("tenants: " + String.join(" ", expected));
    }
}
