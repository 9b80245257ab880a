package io.surestate.server.access.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.surestate.api.JobTokens;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.Role;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Verifies {@link JobTokens} with the keys that agents send when they register. The keys are never stored. Thread-safe. */
public final class JobTokenKeys {
    private final Supplier<ClusterState> state;
    private final LeaderCalls leader;
    private final Map<String, Key> byNode = new ConcurrentHashMap<>();

    /** @param tlsKeySha256 of the connection that it came over, in hexadecimal */
    private record Key(ByteString secret, String tlsKeySha256) {}

    public JobTokenKeys(Supplier<ClusterState> state, LeaderCalls leader) {
        this.state = state;
        this.leader = leader;
    }

    /** Keeps the key of an authenticated agent, and returns its hello without it. */
    public Hello take(Hello hello) {
        if (Callers.current().getRole() == Role.ROLE_AGENT
                && hello.getJobTokenKey().size() == JobTokens.KEY_BYTES) {
            byNode.put(
                    hello.getNodeName(),
                    new Key(
                            hello.getJobTokenKey(),
                            HexFormat.of().formatHex(Callers.keySha256().toByteArray())));
        }
        return hello.toBuilder().clearJobTokenKey().build();
    }

    /** A token is valid while its job has a task on the node that signed it. It has the role of a member, whatever its owner has. */
    Identity identify(String token) {
        if (!leader.leading()) {
            throw leader.notLeader();
        }
        String[] parts = token.split("/", 3);
        Optional<JobEntry> job = parts.length == 3
                ? state.get().job(parts[2]).filter(entry -> runsOn(parts[1], parts[2]))
                : Optional.empty();
        if (job.isEmpty()) {
            throw invalid();
        }
        Key key = byNode.get(parts[1]);
        if (key == null) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_UNAVAILABLE, "job token: its agent is not connected (expected: try again)");
        }
        if (!MessageDigest.isEqual(
                JobTokens.issue(key.secret().toByteArray(), parts[1], parts[2]).getBytes(UTF_8),
                token.getBytes(UTF_8))) {
            throw invalid();
        }
        Job owner = job.get().job();
        if (owner.getSpec().getTrusted() && !isAttested(parts[1], key)) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_UNAVAILABLE, "job token: its agent is not attested (expected: try again)");
        }
        return Identity.newBuilder()
                .setPrincipal(owner.getPrincipal())
                .setRole(Role.ROLE_MEMBER)
                .setSubmitsChildren(owner.getSpec().getMaxChildren() > 0)
                .setTenant(owner.getTenant())
                .setMethod(AuthMethod.AUTH_METHOD_JOB)
                .setCredentialId(owner.getUid())
                .build();
    }

    /** A token opens every task of its job, and so their secrets. Another certificate for the node's name must not be enough to sign one. */
    private boolean isAttested(String node, Key key) {
        return state.get()
                .node(node)
                .filter(NodeEntry::attested)
                .filter(entry ->
                        entry.node().getStatus().getAttestation().getKeySha256().equals(key.tlsKeySha256()))
                .isPresent();
    }

    private boolean runsOn(String node, String jobUid) {
        return state
                .get()
                .node(node)
                .filter(entry -> entry.node().getStatus().getState() != NodeState.NODE_STATE_LOST)
                .stream()
                .flatMap(entry -> entry.allocations().stream())
                .anyMatch(allocation -> allocation.getTask().getJobUid().equals(jobUid));
    }

    private static Refused invalid() {
        return Authenticator.refusal("job token: invalid (expected: the token of a running job)");
    }
}
