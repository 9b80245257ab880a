package io.surestate.server;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.TaskGroup;
import io.surestate.daemon.ServiceManager;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.config.ServerConfig.ServerAddress;
import io.surestate.server.config.ServerTls;
import io.surestate.server.datadir.FirstStart;
import io.surestate.server.replication.peer.ServerChannels;
import io.surestate.server.subsystem.backup.BackupConfig;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * {@link ServerMain} for the run that writes the class-data archive. A single new server never loads the classes for
 * elections, replication and recovery, so three servers first run and restart in this process. They use the configured
 * ports on other loopback addresses, and leave their data beside the data directory. Installation runs this as root, so
 * the Raft ports require certificates of a throwaway authority.
 */
public final class TrainingMain {
    private static final Logger LOG = LoggerFactory.getLogger(TrainingMain.class);
    private static final int SERVERS = 3;
    private static final long TIMEOUT_SECONDS = 120;
    private static final long RETRY_MILLIS = 100;

    private TrainingMain() {}

    /** Takes the arguments of {@code surestated}. */
    public static void main(String[] args) throws InterruptedException {
        try {
            ServerConfig config =
                    CommandLine.populateCommand(new ServerMain(), args).config();
            List<TlsFiles> tls = certificates(config.dataDir().resolveSibling("training-tls"));
            runCluster(config, tls, FirstStart.BOOTSTRAP, "first");
            runCluster(config, tls, FirstStart.REFUSED, "second");
        } catch (IOException | RuntimeException failed) {
            fail(failed);
        }
        ServerMain.main(args);
    }

    private static List<TlsFiles> certificates(Path directory) throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        CertificateAuthority.Validity validity = CertificateAuthority.Validity.from(Instant.now(), Duration.ofDays(1));
        CertificateAuthority authority = CertificateAuthority.create(validity);
        Path ca = Files.writeString(
                directory.resolve("ca.pem"), Pem.encode(authority.signer().chain()));
        List<TlsFiles> files = new ArrayList<>();
        for (int i = 0; i < SERVERS; i++) {
            CertifiedKey key = authority.issue("CN=s" + i + ",O=server", List.of(host(i)), validity);
            files.add(new TlsFiles(
                    ca,
                    Files.writeString(directory.resolve(i + ".pem"), Pem.encode(key.chain())),
                    Files.writeString(directory.resolve(i + ".key"), Pem.encode(key.key()))));
        }
        return files;
    }

    private static void runCluster(ServerConfig template, List<TlsFiles> tls, FirstStart first, String job)
            throws InterruptedException {
        List<ServerAssembly> servers = new ArrayList<>();
        try (ServiceManager manager = ServiceManager.ofThisProcess();
                ServerChannels channels = new ServerChannels(
                        List::of, Optional.of(ServerTls.load(tls.get(0), "s0").peers()))) {
            for (int i = 0; i < SERVERS; i++) {
                servers.add(new ServerAssembly(config(template, i, tls.get(i)), first, TrainingMain::fail));
            }
            servers.forEach(server -> server.start(manager));
            for (int i = 0; i < SERVERS; i++) {
                submitAndCancel(channels.toAddress(address(template.self().client(), i)), job + i);
            }
        } finally {
            servers.forEach(ServerAssembly::close);
        }
    }

    private static ServerConfig config(ServerConfig template, int self, TlsFiles tls) {
        List<ServerAddress> servers = IntStream.range(0, SERVERS)
                .mapToObj(i -> new ServerAddress(
                        "s" + i,
                        address(template.self().peer(), i),
                        address(template.self().client(), i)))
                .toList();
        return new ServerConfig(
                "training",
                servers.get(self).id(),
                servers,
                template.dataDir().resolveSibling("training-" + self),
                false,
                address(template.http(), self),
                template.electionTimeout(),
                template.lease(),
                template.leaseMargin(),
                template.heartbeat(),
                template.reserveAfter(),
                template.holdDown(),
                template.snapshotEveryEntries(),
                template.logSegment(),
                BackupConfig.NONE,
                tls,
                null,
                false,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    private static String host(int server) {
        return "127.0.0." + (server + 2);
    }

    private static String address(@Nullable String configured, int server) {
        return host(server) + ":" + ServerConfig.port(String.valueOf(configured));
    }

    /** Retries until there is a leader. */
    private static void submitAndCancel(Channel server, String job) throws InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        JobsGrpc.JobsBlockingStub jobs = JobsGrpc.newBlockingStub(server).withDeadline(deadline);
        TaskGroup.Builder group = TaskGroup.newBuilder()
                .setName("worker")
                .setCount(1)
                .setResources(Resources.newBuilder().setCpuMillicores(100).setMemoryBytes(16 << 20))
                .addCommand("true");
        while (true) {
            try {
                NodesGrpc.newBlockingStub(server)
                        .withDeadline(deadline)
                        .listNodes(ListNodesRequest.getDefaultInstance());
                jobs.submitJob(SubmitJobRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setRequestId("submit-" + job))
                        .setJob(Job.newBuilder()
                                .setName(job)
                                .setSpec(JobSpec.newBuilder().addGroups(group)))
                        .build());
                jobs.cancelJob(CancelJobRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setRequestId("cancel-" + job))
                        .setJob(job)
                        .build());
                return;
            } catch (StatusRuntimeException refused) {
                if (deadline.isExpired()) {
                    throw refused;
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        }
    }

    private static void fail(Throwable cause) {
        LOG.error("Training failed", cause);
        Runtime.getRuntime().halt(1);
    }
}
