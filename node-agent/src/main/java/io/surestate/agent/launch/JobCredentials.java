package io.surestate.agent.launch;

import com.google.protobuf.ByteString;
import io.surestate.agent.host.Account;
import io.surestate.api.JobTokens;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Gives {@code surestate-mpi-launch} a token that is valid for its own job only. Immutable. */
public final class JobCredentials {
    private final ByteString key;
    private final TlsStore tls;

    /** @param key signs the tokens; the agent sends it to the leader when it registers */
    public JobCredentials(ByteString key, TlsStore tls) {
        this.key = key;
        this.tls = tls;
    }

    /** All that an anonymous job needs, in a cluster with TLS but no authentication. */
    Path writeCa(Path directory) throws IOException {
        return Files.writeString(directory.resolve("ca.pem"), Pem.encode(tls.authorities()));
    }

    /** Must precede the task's first access to the directory. */
    void write(DesiredTask task, Path directory, Account account) throws IOException {
        Allocation allocation = task.getAllocation();
        Path token = Files.createFile(
                directory.resolve("job-token"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(
                token,
                JobTokens.issue(
                        key.toByteArray(),
                        allocation.getNode(),
                        allocation.getTask().getJobUid()));

        for (Path path : List.of(token, writeCa(directory), directory)) {
            Files.setAttribute(path, "unix:uid", (int) account.uid());
        }
    }
}
