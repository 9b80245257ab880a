package io.surestate.slurm.step;

import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.client.discovery.ServerAddresses;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.JobIdentity;
import io.surestate.command.connect.NodeServers;
import io.surestate.command.connect.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Connects to the servers from inside a job. */
final class JobConnection {
    /** This is long enough for a task that is about to start. */
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

    private JobConnection() {}

    /** An authenticated job uses its own token, whatever credentials its account has. */
    static Session open(JobAllocation job, Connection connection) {
        job.caller().requireLocal(job.state());
        String serversFile = job.variable(ServerAddresses.FILE_VARIABLE);
        Optional<JobIdentity> identity = JobIdentity.of(job.caller(), job.environment());
        Credentials credentials = identity.map(own -> Credentials.tls(own.ca())).orElseGet(Credentials::plaintext);
        Optional<Path> tokenFile = identity.flatMap(JobIdentity::token);
        if (tokenFile.isPresent()) {
            try {
                String token = Files.readString(tokenFile.get());
                credentials = credentials.withToken(() -> token);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
        return connection.open(
                NodeServers.update(Endpoint.parseList(job.variable("SSCTL_SERVER")), serversFile, job.caller()),
                CALL_TIMEOUT,
                credentials);
    }
}
