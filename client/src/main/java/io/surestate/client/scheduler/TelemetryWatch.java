package io.surestate.client.scheduler;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.NodeReading;
import io.surestate.api.v1.SchedulersGrpc;
import io.surestate.api.v1.WatchTelemetryRequest;
import io.surestate.api.v1.WatchTelemetryResponse;
import io.surestate.client.AnswerStream;
import io.surestate.client.ClusterClient;
import io.surestate.client.SurestateException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the stream of readings through changes of the leader. */
final class TelemetryWatch {
    private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    private static final long REOPEN_MILLIS = 200;

    /** Takes the readings of one response. */
    interface Receiver {
        void receive(List<NodeReading> readings) throws InterruptedException;
    }

    private TelemetryWatch() {}

    /** Ends by an interrupt, or because the cluster refuses this caller or has no such stream. */
    static void follow(ClusterClient client, Receiver receiver) throws InterruptedException {
        while (true) {
            try (AnswerStream<WatchTelemetryResponse> stream = client.stream(
                    SchedulersGrpc.getWatchTelemetryMethod(),
                    WatchTelemetryRequest.getDefaultInstance(),
                    SILENCE_MAX)) {
                while (stream.hasNext(SILENCE_MAX)) {
                    receiver.receive(stream.next().getReadingsList());
                }
            } catch (TimeoutException silent) {
                LOG.debug("the stream of telemetry is silent, and is opened again");
            } catch (SurestateException failed) {
                if (!failed.detail().getRetryable() && failed.code() != ErrorCode.ERROR_CODE_HISTORY_CHANGED) {
                    throw failed;
                }
            }
            Thread.sleep(REOPEN_MILLIS);
        }
    }
}
