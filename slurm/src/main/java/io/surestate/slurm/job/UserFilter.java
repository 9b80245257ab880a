package io.surestate.slurm.job;

import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.Job;
import io.surestate.slurm.batch.ClusterQueries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Matches jobs against a user's name or numeric id. Not thread-safe. */
final class UserFilter {
    private static final Path ACCOUNTS = Path.of("/etc/passwd");
    private static final int ACCOUNTS_BYTES_MAX = 4 << 20;

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,10}");

    private final ClusterQueries cluster;
    private final Map<String, Optional<String>> namesById = new HashMap<>();

    UserFilter(ClusterQueries cluster) {
        this.cluster = cluster;
    }

    /** A number may also be a name. If this host's file has no account with that id, the id that the submitter stated counts. */
    boolean owns(String user, Job job) {
        if (cluster.belongsTo(job, user)) {
            return true;
        }
        if (!NUMBER.matcher(user).matches()) {
            return false;
        }
        long uid = Long.parseLong(user);
        if (uid == cluster.caller().account().uid()) {
            return cluster.isMine(job);
        }
        return namesById
                .computeIfAbsent(user, this::lookUp)
                .map(name -> cluster.belongsTo(job, name))
                .orElseGet(() -> SubmitterIds.of(job.getSpec().getGroups(0))
                        .filter(ids -> ids.uid() == uid)
                        .isPresent());
    }

    /** Returns the owners among whose jobs are all that {@link #owns} accepts. It is empty if they may be any. */
    Optional<List<String>> owners(String user) {
        if (!NUMBER.matcher(user).matches()) {
            return cluster.ownersFor(user);
        }
        Optional<List<String>> ofId =
                Long.parseLong(user) == cluster.caller().account().uid()
                        ? Optional.of(cluster.myOwners())
                        : namesById.computeIfAbsent(user, this::lookUp).flatMap(cluster::ownersFor);
        return ofId.flatMap(named -> cluster.ownersFor(user)
                .map(literal -> Stream.concat(named.stream(), literal.stream()).toList()));
    }

    private Optional<String> lookUp(String uid) {
        try {
            return new String(cluster.caller().read(ACCOUNTS, ACCOUNTS_BYTES_MAX), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(":", -1))
                    .filter(fields -> fields.length > 2 && fields[2].equals(uid))
                    .map(fields -> fields[0])
                    .findFirst();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
