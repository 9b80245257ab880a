package io.surestate.bench.compare;

import static io.surestate.bench.compare.EtcdCluster.field;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.util.function.Consumer;

/** A write to etcd puts a value of about a job's size. Each watcher has a stream of its own. Field numbers are those of etcd's rpc.proto. */
record WatchedKeys(Channel leader, Channel follower) implements WatchedStore {
    private static final MethodDescriptor<Empty, Empty> PUT = EtcdCluster.method("KV/Put");
    private static final MethodDescriptor<Empty, Empty> RANGE = EtcdCluster.method("KV/Range");
    private static final MethodDescriptor<Empty, Empty> WATCH = EtcdCluster.method("Watch/Watch").toBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .build();
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final int RANGE_END = 2;
    private static final int WATCH_CREATE = 1;
    private static final int WATCH_EVENTS = 11;
    private static final ByteString JOB = ByteString.copyFromUtf8("x".repeat(600));

    @Override
    public void write(String name) {
        ClientCalls.blockingUnaryCall(
                leader, PUT, EtcdCluster.deadline(), message(key(name).concat(field(VALUE, JOB))));
    }

    @Override
    public void read(String name) {
        ClientCalls.blockingUnaryCall(follower, RANGE, EtcdCluster.deadline(), message(key(name)));
    }

    @Override
    public void watch(boolean atLeader, Consumer<Boolean> messages) {
        ClientCalls.asyncBidiStreamingCall(
                        (atLeader ? leader : follower).newCall(WATCH, CallOptions.DEFAULT),
                        WatchedStore.observer(reply ->
                                messages.accept(reply.getUnknownFields().hasField(WATCH_EVENTS))))
                .onNext(message(
                        field(WATCH_CREATE, key("").concat(field(RANGE_END, ByteString.copyFromUtf8("/jobs0"))))));
    }

    private static ByteString key(String name) {
        return field(KEY, ByteString.copyFromUtf8("/jobs/" + name));
    }

    private static Empty message(ByteString fields) {
        try {
            return Empty.parseFrom(fields);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
