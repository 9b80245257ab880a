package io.surestate.bench.compare;

import static io.surestate.bench.compare.EtcdCluster.field;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.surestate.bench.commit.ClaimReleaseLoop;
import io.surestate.bench.commit.ClosedLoop;
import io.surestate.bench.commit.DeviceSlots;
import java.util.List;

/**
 * {@link ClaimReleaseLoop} on etcd, with a key for each device: one transaction puts the keys if none exists, and the next
 * deletes them. Field numbers are those of etcd's rpc.proto.
 */
final class EtcdClaimLoop implements ClosedLoop.Worker {
    private static final MethodDescriptor<Empty, Empty> TXN = EtcdCluster.method("KV/Txn");
    private static final int TXN_COMPARE = 1;
    private static final int TXN_SUCCESS = 2;
    private static final int COMPARE_KEY = 3;
    private static final int COMPARE_VERSION = 4;
    private static final int OP_PUT = 2;
    private static final int OP_DELETE = 3;
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final int RESPONSE_SUCCEEDED = 2;
    private static final ByteString ALLOCATION = ByteString.copyFromUtf8("0123456789".repeat(20));

    private final Channel leader;
    private final Empty claim;
    private final Empty release;
    private boolean claimed;

    private EtcdClaimLoop(Channel leader, List<DeviceSlots.Slot> devices) {
        this.leader = leader;
        UnknownFieldSet.Builder puts = UnknownFieldSet.newBuilder();
        UnknownFieldSet.Builder deletes = UnknownFieldSet.newBuilder();
        for (DeviceSlots.Slot device : devices) {
            ByteString key = ByteString.copyFromUtf8("/nodes/" + device.node() + "/devices/" + device.ordinal());
            ByteString put = field(KEY, key).concat(field(VALUE, ALLOCATION));
            puts.mergeLengthDelimitedField(TXN_COMPARE, isAbsent(key))
                    .mergeLengthDelimitedField(TXN_SUCCESS, field(OP_PUT, put));
            deletes.mergeLengthDelimitedField(TXN_SUCCESS, field(OP_DELETE, field(KEY, key)));
        }
        claim = Empty.newBuilder().setUnknownFields(puts.build()).build();
        release = Empty.newBuilder().setUnknownFields(deletes.build()).build();
    }

    static ClosedLoop atLeader(EtcdCluster etcd, int devices) {
        Channel leader = etcd.leaderChannel();
        DeviceSlots slots = new DeviceSlots();
        return new ClosedLoop(() -> new EtcdClaimLoop(leader, slots.take(devices)));
    }

    private static ByteString isAbsent(ByteString key) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(COMPARE_KEY, key)
                .mergeVarintField(COMPARE_VERSION, 0)
                .build()
                .toByteString();
    }

    @Override
    public void call(ClosedLoop.Completion completion) {
        claimed = !claimed;
        ClientCalls.asyncUnaryCall(
                leader.newCall(TXN, EtcdCluster.deadline()),
                claimed ? claim : release,
                completion.observer(reply -> reply.getUnknownFields().hasField(RESPONSE_SUCCEEDED)));
    }

    @Override
    public boolean canStop() {
        return !claimed;
    }
}
