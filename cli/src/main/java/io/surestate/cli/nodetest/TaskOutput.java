package io.surestate.cli.nodetest;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.OutputSource;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.ReadOutputResponse;
import io.surestate.client.AnswerStream;
import io.surestate.command.connect.Session;
import java.util.concurrent.TimeoutException;

/** Reads the standard output of the first task of a group. */
final class TaskOutput {
    private static final int BYTES_MAX = 256 << 10;

    private TaskOutput() {}

    static String head(Session session, Job job, String group) throws TimeoutException {
        return read(session, job, group, 0);
    }

    static String tail(Session session, Job job, String group) throws TimeoutException {
        return read(session, job, group, -BYTES_MAX);
    }

    private static String read(Session session, Job job, String group, long offset) throws TimeoutException {
        ReadOutputRequest request = ReadOutputRequest.newBuilder()
                .setTenant(session.tenant())
                .setJob(job.getUid())
                .setGroup(group)
                .setSource(OutputSource.OUTPUT_SOURCE_STDOUT)
                .setOffset(offset)
                .build();
        ByteString text = ByteString.EMPTY;
        try (AnswerStream<ReadOutputResponse> parts = session.stream(JobsGrpc.getReadOutputMethod(), request)) {
            while (text.size() < BYTES_MAX && parts.hasNext(session.timeout())) {
                text = text.concat(parts.next().getData());
            }
        }
        return text.toStringUtf8();
    }
}
