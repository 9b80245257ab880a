package io.surestate.bench.job;

import io.surestate.api.ImageReference;
import io.surestate.api.Names;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.daemon.Program;
import io.surestate.testkit.cluster.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures how long a job with an image takes from its submission to its end, beside skopeo and umoci on the same image. */
@Command(
        name = "ImageStart",
        description =
                "Measure a job whose image is pulled and then cached, beside skopeo copy and umoci unpack. Needs root.")
public final class ImageStart implements Callable<Integer> {
    private static final Duration LIMIT = Duration.ofHours(1);
    private static final long POLL_MILLIS = 20;
    private static final int CACHED_RUNS = 21;
    private static final double NANOS_PER_SECOND = 1e9;

    @Parameters(
            index = "0",
            paramLabel = "IMAGE",
            description = "An image with the program true, in a registry that needs no password; TLS is not verified.")
    private String image = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        ImageReference reference = ImageReference.parse(image)
                .orElseThrow(() -> new BenchmarkFailed(Names.message("IMAGE", image, "REGISTRY/NAME:TAG")));
        BenchCluster.run((cluster, api, threads) -> {
            cluster.addAgentConfig("n1", "containers: {insecure: ['" + reference.registry() + "']}");
            cluster.startAgent("n1", "0-1", "4Gi");
            ReadyNodes.await(api, 1);
            double peer = peer(reference, cluster.layout().directory().resolve("peer"));
            double pulled = seconds(api, "pulled");
            double[] cached = new double[CACHED_RUNS];
            for (int run = 0; run < CACHED_RUNS; run++) {
                cached[run] = seconds(api, "cached-" + run);
            }
            Arrays.sort(cached);
            System.out.printf(
                    Locale.ROOT,
                    "skopeo and umoci %.1f s; pulled %.1f s, %.2f times that; cached: median %.2f s, longest %.2f s of %d%n",
                    peer,
                    pulled,
                    pulled / peer,
                    cached[CACHED_RUNS / 2],
                    cached[CACHED_RUNS - 1],
                    CACHED_RUNS);
        });
        return CommandLine.ExitCode.OK;
    }

    private static double peer(ImageReference reference, Path directory) throws IOException {
        Program.Bounds bounds = Program.Bounds.ofSystem(LIMIT);
        String layout = Files.createDirectory(directory).resolve("layout") + ":image";
        long began = System.nanoTime();
        new Program("skopeo", bounds)
                .execute(
                        List.of("copy", "--quiet", "--src-tls-verify=false", "docker://" + reference, "oci:" + layout));
        new Program("umoci", bounds)
                .execute(List.of(
                        "unpack", "--image", layout, directory.resolve("bundle").toString()));
        double seconds = (System.nanoTime() - began) / NANOS_PER_SECOND;
        // The agent syncs the disk, and must not wait for these files.
        new Program("rm", bounds).execute(List.of("-rf", directory.toString()));
        return seconds;
    }

    private double seconds(Api api, String name) throws InterruptedException {
        Job.Builder job = Job.newBuilder().setName(name);
        job.getSpecBuilder()
                .addGroupsBuilder()
                .setName("g")
                .setCount(1)
                .setImage(image)
                .addCommand("true");
        long began = System.nanoTime();
        var unused = api.submit(job.build());
        JobStatus status;
        do {
            Thread.sleep(POLL_MILLIS);
            status = api.job(name).getJob().getStatus();
        } while (status.getFinishedMillis() == 0);
        if (status.getPhase() != JobPhase.JOB_PHASE_SUCCEEDED) {
            throw new BenchmarkFailed("job " + name + ": " + status.getReason());
        }
        return (System.nanoTime() - began) / NANOS_PER_SECOND;
    }
}
