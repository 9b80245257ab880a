package io.surestate.agent.staging;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.FetchFilesResponse;
import io.surestate.api.v1.FetchInputRequest;
import io.surestate.api.v1.InputSource;
import io.surestate.api.v1.ListInputSourcesRequest;
import io.surestate.api.v1.ListInputSourcesResponse;
import io.surestate.api.v1.StagedAllocation;
import io.surestate.api.v1.StagingGrpc;
import io.surestate.api.v1.TaskGroup;
import io.surestate.client.ClusterClient;
import io.surestate.client.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The copy of an input from a gRPC server whose streams break off halfway. */
class TaskDownloadTest {
    private final byte[] result = new byte[100_000];
    private final AtomicInteger transfers = new AtomicInteger();

    @TempDir
    private Path root;

    @Test
    void anInterruptedTransferStartsAgainAndKeepsNothingOfTheFirst() throws IOException {
        assertThat(download(2, Status.UNAVAILABLE)).isEmpty();
        assertThat(transfers).hasValue(3);
        assertThat(root.resolve("files/inputs/first/result")).hasBinaryContent(result);
    }

    @Test
    void givesUpOnATransferThatIsAlwaysInterrupted() throws IOException {
        assertThat(download(Integer.MAX_VALUE, Status.UNAVAILABLE)).startsWith("input first not staged");
        assertThat(transfers).hasValue(8);
        assertThat(root.resolve("files")).doesNotExist();
    }

    @Test
    void doesNotRepeatATransferThatIsRefusedHalfway() throws IOException {
        assertThat(download(1, Status.PERMISSION_DENIED)).startsWith("input first not staged");
        assertThat(transfers).hasValue(1);
    }

    private String download(int interruptions, Status failure) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(source(archive(), interruptions, failure))
                .build()
                .start();
        TaskGroup.Builder group = TaskGroup.newBuilder();
        group.addInputsBuilder().setPath("result");
        try (ClusterClient client =
                new ClusterClient(List.of(new Endpoint("127.0.0.1", server.getPort())), new Random(1))) {
            return new TaskDownload(
                            client,
                            StagedAllocation.getDefaultInstance(),
                            group.build(),
                            new StagingDirectory(root),
                            () -> false)
                    .run();
        } finally {
            server.shutdownNow();
        }
    }

    private ByteString archive() throws IOException {
        new Random(1).nextBytes(result);
        ByteString.Output bytes = ByteString.newOutput();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes, "UTF-8")) {
            TarArchiveEntry entry = new TarArchiveEntry("result");
            entry.setSize(result.length);
            tar.putArchiveEntry(entry);
            tar.write(result);
            tar.closeArchiveEntry();
        }
        return bytes.toByteString();
    }

    private StagingGrpc.StagingImplBase source(ByteString archive, int interruptions, Status failure) {
        return new StagingGrpc.StagingImplBase() {
            @Override
            public void listInputSources(
                    ListInputSourcesRequest request, StreamObserver<ListInputSourcesResponse> caller) {
                caller.onNext(ListInputSourcesResponse.newBuilder()
                        .addSources(InputSource.newBuilder().setDirectory("first"))
                        .build());
                caller.onCompleted();
            }

            @Override
            public void fetchInput(FetchInputRequest request, StreamObserver<FetchFilesResponse> caller) {
                int half = archive.size() / 2;
                caller.onNext(FetchFilesResponse.newBuilder()
                        .setData(archive.substring(0, half))
                        .build());
                if (transfers.incrementAndGet() <= interruptions) {
                    caller.onError(failure.asRuntimeException());
                    return;
                }
                caller.onNext(FetchFilesResponse.newBuilder()
                        .setData(archive.substring(half))
                        .build());
                caller.onCompleted();
            }
        };
    }
}
