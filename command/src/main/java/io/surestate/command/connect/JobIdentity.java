package io.surestate.command.connect;

import io.surestate.client.discovery.ServerAddresses;
import io.surestate.command.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Names the files with which a task calls the servers as its job.
 *
 * @param token is empty in a cluster without authentication
 */
public record JobIdentity(Path ca, Optional<Path> token) {
    /** Returns nothing outside a job, in a container whose job has no {@code maxChildren}, and in a cluster without TLS. */
    public static Optional<JobIdentity> of(Caller caller, Map<String, String> environment) {
        String serversFile = environment.getOrDefault(ServerAddresses.FILE_VARIABLE, "");
        return Optional.ofNullable(environment.get("SURESTATE_HOSTFILE"))
                .filter(hostFile -> !hostFile.isEmpty())
                .map(hostFile -> Path.of(hostFile).resolveSibling("ca.pem"))
                .filter(ca -> caller.status(ca).isPresent())
                .map(ca -> new JobIdentity(
                        // The node's copy of the authorities follows a rotation.
                        Optional.of(Path.of(serversFile).resolveSibling("ca.pem"))
                                .filter(ofNode -> !serversFile.isEmpty() && isReadable(caller, ofNode))
                                .orElse(ca),
                        Optional.of(ca.resolveSibling("job-token"))
                                .filter(token -> caller.status(token).isPresent())));
    }

    private static boolean isReadable(Caller caller, Path file) {
        try {
            return caller.read(file, 1).length > 0;
        } catch (IOException unreadable) {
            return false;
        }
    }

    CredentialSetting.Source source() {
        return new CredentialSetting.Source(
                ca.toString(), "", "", "", token.map(Path::toString).orElse(""));
    }
}
