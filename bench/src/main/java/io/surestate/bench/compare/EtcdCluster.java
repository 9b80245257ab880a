package io.surestate.bench.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.cli.local.FreePorts;
import io.surestate.client.ClusterClient;
import io.surestate.client.Endpoint;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * etcd members on loopback with their default settings, reached by the gRPC transport of Surestate's client. The few
 * fields that it needs are encoded by number, as in etcd's rpc.proto.
 */
final class EtcdCluster implements AutoCloseable {

    private static final MethodDescriptor<Empty, Empty> STATUS = method("Maintenance/Status");

    private static final int STATUS_HEADER = 1;
    private static final int STATUS_LEADER = 4;
    private static final int HEADER_MEMBER = 2;

    private final List<Endpoint> members;
    private final ClusterClient client;

    private EtcdCluster(List<Endpoint> members) {
        this.members = members;
        this.client = new ClusterClient(members, new Random());
    }

    /** Returns once they have a leader. */
    static EtcdCluster start(PeerProcesses processes, int size) throws IOException {
        List<Endpoint> addresses = FreePorts.take(2 * size).stream()
                .map(port -> Endpoint.parse("127.0.0.1:" + port))
                .toList();
        String all = IntStream.range(0, size)
                .mapToObj(member -> "m" + member + "=http://" + addresses.get(size + member))
                .collect(Collectors.joining(","));
        for (int member = 0; member < size; member++) {
            processes.start(
                    "etcd",
                    "--name=m" + member,
                    "--data-dir=" + processes.file("m" + member),
                    "--listen-client-urls=http://" + addresses.get(member),
                    "--advertise-client-urls=http://" + addresses.get(member),
                    "--listen-peer-urls=http://" + addresses.get(size + member),
                    "--initial-advertise-peer-urls=http://" + addresses.get(size + member),
                    "--initial-cluster=" + all,
                    "--logger=zap",
                    "--log-level=error");
        }
        EtcdCluster cluster = new EtcdCluster(addresses.subList(0, size));
        processes.await("etcd elects a leader", () -> cluster.leader().isPresent());
        return cluster;
    }

    Endpoint first() {
        return members.get(0);
    }

    Channel leaderChannel() {
        return client.channel(members.get(leaderIndex()));
    }

    Channel followerChannel() {
        return client.channel(members.get((leaderIndex() + 1) % members.size()));
    }

    /** In the order in which the members were started. */
    int leaderIndex() {
        return members.indexOf(leader().orElseThrow(() -> new BenchmarkFailed("etcd: no leader")));
    }

    private Optional<Endpoint> leader() {
        return members.stream().filter(this::leads).findFirst();
    }

    private boolean leads(Endpoint member) {
        UnknownFieldSet status = ClientCalls.blockingUnaryCall(
                        client.channel(member), STATUS, deadline(), Empty.getDefaultInstance())
                .getUnknownFields();
        try {
            UnknownFieldSet header = UnknownFieldSet.parseFrom(
                    status.getField(STATUS_HEADER).getLengthDelimitedList().get(0));
            return header.getField(HEADER_MEMBER)
                    .getVarintList()
                    .equals(status.getField(STATUS_LEADER).getVarintList());
        } catch (InvalidProtocolBufferException malformed) {
            throw new BenchmarkFailed("etcd: malformed status", malformed);
        }
    }

    static CallOptions deadline() {
        return CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    static MethodDescriptor<Empty, Empty> method(String name) {
        MethodDescriptor.Marshaller<Empty> fields = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(fields, fields)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb." + name)
                .build();
    }

    @Override
    public void close() {
        client.close();
    }

    static ByteString field(int number, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(number, value)
                .build()
                .toByteString();
    }
}
