package io.surestate.server.replication.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes what is left of a received snapshot when its stream ends. Nothing is left of one that was installed. */
record TransferCleanup(RaftServer server) implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(TransferCleanup.class);
    private static final String METHOD =
            RaftServerProtocolServiceGrpc.getInstallSnapshotMethod().getFullMethodName();

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
            return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            private String transferId = "";

            @Override
            public void onMessage(Q message) {
                transferId = ((InstallSnapshotRequestProto) message)
                        .getSnapshotChunk()
                        .getRequestId();
                super.onMessage(message);
            }

            @Override
            public void onCancel() {
                delete(transferId);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                delete(transferId);
                super.onComplete();
            }
        };
    }

    private void delete(String transferId) {
        try {
            for (RaftGroupId group : server.getGroupIds()) {
                RaftServer.Division division = server.getDivision(group);
                // Ratis holds this lock while it writes a chunk or installs a snapshot.
                synchronized (division) {
                    new IncomingSnapshots(division.getStateMachine()
                                    .getStateMachineStorage()
                                    .getTmpDir()
                                    .toPath())
                            .delete(transferId);
                }
            }
        } catch (IOException | UncheckedIOException failed) {
            LOG.warn("Files of a failed snapshot transfer not deleted: {}", failed.getMessage());
        }
    }
}
