package io.surestate.testkit.slurm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.TestHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Base class of tests on a {@link SlurmSite} with two nodes. Each test has a project directory of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TwoNodeSlurm {
    private Optional<TestHosts> hosts = Optional.empty();
    private Optional<SlurmSite> site = Optional.empty();
    private Path root;
    Path project;

    /** Whether each node has a host name and an address of its own. */
    abstract boolean needsHosts();

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        root = directory;
        if (!needsHosts()) {
            site = Optional.of(new SlurmSite(root));
            site.get().startNodes(2);
            return;
        }
        Optional<String> missing = TestHosts.missing();
        assumeTrue(missing.isEmpty(), missing.orElse(""));
        hosts = Optional.of(TestHosts.open(2));
        site = Optional.of(new SlurmSite(root, ClusterLayout.of(root.resolve("cluster"), 1, TestHosts.HERE)));
        site.get().startNodes(hosts.get());
    }

    @BeforeEach
    void newProject() throws IOException {
        project = Files.createTempDirectory(root, "project");
    }

    @AfterAll
    void end() {
        site.ifPresent(SlurmSite::close);
        hosts.ifPresent(TestHosts::close);
    }

    SlurmSite site() {
        return site.orElseThrow();
    }

    List<String> run(String script) throws Exception {
        return site.orElseThrow().run(project, "trap 'scancel --me' EXIT\n" + script);
    }

    /** The output of a batch script, which is given without its first line. Its errors go to errors.out. */
    List<String> batch(String script) throws Exception {
        Files.writeString(
                project.resolve("job.sh"), "#!/bin/bash -e\n#SBATCH -o job.out -e errors.out -t 4\n" + script);
        return run("sbatch -QW job.sh; cat job.out");
    }
}
