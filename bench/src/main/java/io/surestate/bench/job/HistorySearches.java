package io.surestate.bench.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.SeededHistory;
import io.surestate.bench.harness.ServerRestart;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Times the console's searches for finished jobs over HTTP, on one server with a {@link MixedHistory}. */
@Command(name = "HistorySearches", description = "Measure how long it takes to find 50 of so many finished jobs.")
public final class HistorySearches implements Callable<Integer> {
    private static final int RUNS = 7;
    private static final int WANTED = 50;
    private static final ObjectMapper JSON = new ObjectMapper();

    @Parameters(
            index = "0",
            paramLabel = "JOBS",
            converter = IntegerArgument.Positive.class,
            description = "Finished jobs.")
    private int jobs;

    private record Found(int jobs, int pages) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        MixedHistory history = new MixedHistory(jobs, System.currentTimeMillis());
        BenchCluster.useShippedFlags();
        BenchCluster.run(1, ClusterLayout::withDefaultTiming, (cluster, api, _) -> {
            SeededHistory.add(cluster, api, history.entries(), history::entry);
            ServerRestart.seconds(cluster, api.client());
            String list = "http://%s/v1/jobs?includeFinished=true&summary=true&pageSize=%d&"
                    .formatted(cluster.layout().config(0).http(), WANTED);
            try (HttpClient client = HttpClient.newHttpClient()) {
                for (String filter : filters(history)) {
                    time(client, list, filter);
                }
            }
        });
        return CommandLine.ExitCode.OK;
    }

    private List<String> filters(MixedHistory history) {
        long start = history.wallMillis(jobs / 10);
        String day = "startMillis=" + start + "&endMillis=" + (start + MixedHistory.DAY_MILLIS);
        String name = "namePrefix=train-" + (jobs / 10 + 1);
        return List.of(
                "owners=user-7",
                "owners=nobody",
                "tenant=team-7",
                "phases=FAILED",
                day,
                "owners=user-0&phases=FAILED&tenant=team-0",
                "owners=user-7&phases=CANCELLED&" + day,
                name,
                name + "&tenant=team-1",
                "namePrefix=nothing",
                "namePrefix=eval-",
                "namePrefix=train-1",
                "namePrefix=train-1&owners=user-7&phases=CANCELLED",
                "namePrefix=train-&" + day,
                "namePrefix=train-&phases=FAILED",
                // Nearly all jobs have this prefix, but none of the newest.
                "namePrefix=train-&tenant=team-7",
                "namePrefix=train-",
                // In these, each filter passes many jobs at all times, and no job passes both.
                "owners=user-7&phases=SUCCEEDED",
                "owners=user-0&phases=CANCELLED",
                "tenant=team-7&phases=SUCCEEDED",
                "tenant=team-0&phases=CANCELLED");
    }

    private static void time(HttpClient client, String list, String filter) throws IOException, InterruptedException {
        double[] seconds = new double[RUNS];
        Found found = new Found(0, 0);
        for (int run = 0; run < RUNS; run++) {
            long began = System.nanoTime();
            found = find(client, list + filter);
            seconds[run] = (System.nanoTime() - began) / 1e9;
        }
        double first = seconds[0];
        Arrays.sort(seconds);
        System.out.printf(
                Locale.ROOT,
                "%s: %d jobs in %d pages, first %.3f s, median %.3f s%n",
                filter,
                found.jobs(),
                found.pages(),
                first,
                seconds[RUNS / 2]);
    }

    /** Follows short pages until it has enough jobs or the list ends. */
    private static Found find(HttpClient client, String url) throws IOException, InterruptedException {
        Found found = new Found(0, 0);
        String token = "";
        do {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create(token.isEmpty() ? url : url + "&pageToken=" + token))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != HttpURLConnection.HTTP_OK) {
                throw new BenchmarkFailed(url + ": " + response.body());
            }
            JsonNode page = JSON.readTree(response.body());
            found = new Found(found.jobs() + page.path("jobs").size(), found.pages() + 1);
            token = page.path("nextPageToken").asText();
        } while (!token.isEmpty() && found.jobs() < WANTED);
        return found;
    }
}
