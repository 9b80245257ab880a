package io.surestate.server.subsystem.node.telemetry;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.Telemetry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * A node's newest telemetry and the usage of its tasks, encoded into arrays that the next sample overwrites. Samples arrive far more
 * often than they are read, and as objects each would live just long enough for the garbage collector to copy it. Not thread-safe.
 */
final class EncodedSample {
    private byte[] bytes = new byte[0];
    /** Where each task's usage begins, and where the last one ends. The telemetry comes before them. */
    private int[] offsets = {0};
    /** Of the allocation ids. */
    private int[] hashes = new int[0];

    void replace(Telemetry telemetry, List<LiveUsage> tasks) {
        if (hashes.length != tasks.size()) {
            hashes = new int[tasks.size()];
            offsets = new int[tasks.size() + 1];
        }
        offsets[0] = telemetry.getSerializedSize();
        for (int i = 0; i < hashes.length; i++) {
            hashes[i] = tasks.get(i).getAllocationId().hashCode();
            offsets[i + 1] = offsets[i] + tasks.get(i).getSerializedSize();
        }
        int size = offsets[hashes.length];
        if (size > bytes.length || size < bytes.length / 2) {
            bytes = new byte[size + size / 4];
        }
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            telemetry.writeTo(out);
            for (LiveUsage task : tasks) {
                task.writeTo(out);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    Telemetry telemetry() {
        return parse(Telemetry.parser(), 0, offsets[0]);
    }

    Optional<LiveUsage> usage(String allocationId) {
        int hash = allocationId.hashCode();
        for (int i = hashes.length - 1; i >= 0; i--) {
            if (hashes[i] == hash) {
                LiveUsage task = parse(LiveUsage.parser(), offsets[i], offsets[i + 1]);
                if (task.getAllocationId().equals(allocationId)) {
                    return Optional.of(task);
                }
            }
        }
        return Optional.empty();
    }

    private <M> M parse(Parser<M> parser, int from, int to) {
        try {
            return parser.parseFrom(bytes, from, to - from);
        } catch (InvalidProtocolBufferException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
