package io.surestate.bench.commit;

import io.surestate.bench.harness.IntegerArgument;
import io.surestate.client.ClusterClient;
import io.surestate.client.Endpoint;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** Measures commit throughput and latency by running {@link SubmitCancelLoop} against an existing cluster. */
@Command(name = "CommitLoad", description = "Measure commands per second and their latency on an existing cluster.")
public final class CommitLoad implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "HOST:PORT[,HOST:PORT...]",
            arity = "1",
            split = ",",
            converter = Address.class,
            description = "Servers of the cluster.")
    private List<Endpoint> servers = List.of();

    @Parameters(
            index = "1",
            paramLabel = "IN_FLIGHT",
            converter = IntegerArgument.Positive.class,
            description = "Concurrent commands.")
    private int inFlight;

    @Parameters(
            index = "2",
            paramLabel = "SECONDS",
            converter = IntegerArgument.Positive.class,
            description = "How long to measure.")
    private int seconds;

    @Parameters(
            index = "3",
            paramLabel = "WARM_UP_SECONDS",
            converter = IntegerArgument.NotNegative.class,
            description = "Warm-up time.")
    private int warmUpSeconds;

    private static final class Address implements ITypeConverter<Endpoint> {
        @Override
        public Endpoint convert(String value) {
            try {
                return Endpoint.parse(value);
            } catch (IllegalArgumentException noAddress) {
                throw new TypeConversionException(String.valueOf(noAddress.getMessage()));
            }
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        try (ClusterClient client = new ClusterClient(servers, new Random())) {
            ClosedLoop loop = SubmitCancelLoop.atLeader(client);
            System.out.println(loop.run(inFlight, seconds, warmUpSeconds));
        }
        return CommandLine.ExitCode.OK;
    }
}
