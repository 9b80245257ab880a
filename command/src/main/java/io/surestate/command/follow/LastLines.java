package io.surestate.command.follow;

import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.ReadOutputResponse;
import io.surestate.client.AnswerStream;
import io.surestate.command.connect.Session;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Finds where the last lines of one stream begin, by reading ever more of its end. */
final class LastLines {
    private static final long FIRST_BYTES = 64 << 10;

    private LastLines() {}

    /** Returns their offset, or that of the first byte that is kept if there are fewer. */
    static long offset(Session session, ReadOutputRequest stream, int lines) throws TimeoutException {
        for (long bytes = FIRST_BYTES; ; bytes *= 8) {
            ReadOutputRequest request = stream.toBuilder().setOffset(-bytes).build();
            Deque<Long> starts = new ArrayDeque<>();
            boolean hasMore = false;
            boolean beginsLine = true;
            long first = -1;
            long end = 0;
            try (AnswerStream<ReadOutputResponse> answers = session.stream(JobsGrpc.getReadOutputMethod(), request)) {
                while (StreamTimeout.hasNext(session, answers, Optional.empty())) {
                    ReadOutputResponse part = answers.next();
                    end = part.getOffset();
                    first = first < 0 ? end : first;
                    for (byte next : part.getData().toByteArray()) {
                        if (beginsLine && starts.add(end) && starts.size() > lines) {
                            starts.removeFirst();
                            hasMore = true;
                        }
                        beginsLine = next == '\n';
                        end++;
                    }
                }
            }
            // The first line that was read may lack its start.
            if (hasMore || first <= 0 || end - first < bytes) {
                return starts.isEmpty() ? end : starts.getFirst();
            }
        }
    }
}
