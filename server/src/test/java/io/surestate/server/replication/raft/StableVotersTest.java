package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.junit.jupiter.api.Test;

class StableVotersTest {
    private static final Collection<RaftPeer> NEWEST =
            List.of(RaftPeer.newBuilder().setId("s1").build());

    private final AtomicReference<Collection<RaftPeer>> ofRatis = new AtomicReference<>(NEWEST);
    private final StableVoters voters = new StableVoters(this::read);

    @Test
    void readersDoNotSeeTheConfigurationThatRatisHasDuringAChunk() {
        List<Optional<Collection<RaftPeer>>> seen = new ArrayList<>();

        handleChunk(() -> {
            ofRatis.set(List.of());
            seen.add(voters.get());
            seen.add(voters.unlessInstalling(this::read));
            ofRatis.set(NEWEST);
        });

        assertThat(seen).containsExactly(Optional.of(NEWEST), Optional.empty());
        assertThat(voters.unlessInstalling(this::read)).contains(NEWEST);
    }

    private Optional<Collection<RaftPeer>> read() {
        return Optional.of(ofRatis.get());
    }

    private void handleChunk(Runnable ratis) {
        ServerCall<InstallSnapshotRequestProto, InstallSnapshotReplyProto> call =
                new SimpleForwardingServerCall<>(null) {
                    @Override
                    public MethodDescriptor<InstallSnapshotRequestProto, InstallSnapshotReplyProto>
                            getMethodDescriptor() {
                        return RaftServerProtocolServiceGrpc.getInstallSnapshotMethod();
                    }
                };
        voters.interceptCall(call, new Metadata(), (started, headers) -> new ServerCall.Listener<>() {
                    @Override
                    public void onMessage(InstallSnapshotRequestProto chunk) {
                        ratis.run();
                    }
                })
                .onMessage(InstallSnapshotRequestProto.getDefaultInstance());
    }
}
