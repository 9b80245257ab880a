package io.surestate.bench;

import io.surestate.client.SurestateException;
import io.surestate.server.disk.Folders;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs three server processes for a benchmark. Their temporary directory and logs are kept if it fails. */
final class BenchCluster {
    /** As in bin/surestated. The tests' flags leave out the optimizing compiler, and with it the AES instructions. */
    private static final String SHIPPED_FLAGS =
            "-Xmx1g -XX:MetaspaceSize=96m -XX:+UseSerialGC -XX:Tier4InvocationThreshold=100000 -XX:Tier4MinInvocationThreshold=12000"
                    + " -XX:Tier4CompileThreshold=300000 -XX:Tier4BackEdgeThreshold=800000"
                    + " -XX:Tier3InvocationThreshold=500 -XX:Tier3MinInvocationThreshold=250 -XX:Tier3CompileThreshold=3000"
                    + " -XX:Tier3BackEdgeThreshold=15000 -XX:C1MaxInlineSize=12 -XX:C1MaxInlineLevel=3"
                    + " -XX:CompileCommand=quiet -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.01"
                    + " -XX:CompileCommand=CompileThresholdScaling,sun.security.provider.*::*,0.01"
                    + " -Dio.netty.jfr.enabled=false -XX:+UseTransparentHugePages";

    private BenchCluster() {}

    /** The body of a benchmark. */
    @FunctionalInterface
    interface Work {
        /**
         * Runs to the end.
         *
         * @param threads ended with the cluster
         */
        void run(ProcessCluster cluster, Api api, ExecutorService threads) throws IOException, InterruptedException;
    }

    /** Unless {@code --jvm-flags} names others. Call before the first cluster starts. */
    static void useShippedFlags(String... more) {
        String flags = System.getProperty("surestate.jvmFlags", SHIPPED_FLAGS);
        System.setProperty(
                "surestate.jvmFlags",
                Stream.concat(Stream.of(flags), Stream.of(more)).collect(Collectors.joining(" ")));
    }

    static void run(Work work) throws IOException, InterruptedException {
        run(UnaryOperator.identity(), work);
    }

    static void run(UnaryOperator<ClusterLayout> settings, Work work) throws IOException, InterruptedException {
        ClusterLayout layout = settings.apply(ClusterLayout.of(Files.createTempDirectory("surestate-bench"), 3));
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            work.run(cluster, api, threads);
        } catch (BenchmarkFailed | SurestateException failed) {
            String logs = layout.folder().resolve("*.log").toString();
            throw new BenchmarkFailed(failed.getMessage() + "\nLogs of the servers and nodes: " + logs, failed);
        } finally {
            threads.shutdownNow();
        }
        Folders.delete(layout.folder());
    }
}
