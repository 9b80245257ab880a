package io.surestate.server.api.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.surestate.api.Checksums;
import io.surestate.api.Names;
import io.surestate.api.Tokens;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.Role;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequestKey;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.LevelGuard;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Reads;
import io.surestate.server.api.RestoreGuard;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.replication.commit.GroupCommit;
import io.surestate.statemachine.Core;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.decision.Caller;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The path of every client mutation: forward to the leader, propose under its request id with a fingerprint of its
 * body, and return the outcome. A validate-only request is decided on the latest state and changes nothing.
 * Thread-safe.
 */
public final class Mutations {
    private static final int FINGERPRINT_BYTES = 16;
    private static final String HEADER = "header";

    private final GroupCommit commit;
    private final ClusterClock clock;
    private final LeaderCalls leader;
    private final Reads reads;
    private final StateMemoryLimit memory;
    private final Core dryRun = new Core((index, command, fault) -> {});

    public Mutations(GroupCommit commit, ClusterClock clock, LeaderCalls leader, Reads reads, StateMemoryLimit memory) {
        this.memory = memory;
        this.commit = commit;
        this.clock = clock;
        this.leader = leader;
        this.reads = reads;
    }

    /**
     * The command for a validated request.
     *
     * @param tenant under which the request id is kept; the command acts on it unless it names another
     * @param fingerprints is empty unless a plain hash of the request must not be stored. The first is stored, and the others are those
     *     that an earlier attempt may have had, under another key or feature level.
     * @param refusal why a request that was not decided yet is not even proposed, given a state; empty = it is
     */
    public record Mutation<Q extends Message, R>(
            MethodDescriptor<Q, R> method,
            Q request,
            String tenant,
            Envelope.Builder command,
            Function<StateView, Optional<Refused>> refusal,
            Function<CommandOutcome, R> reply,
            List<ByteString> fingerprints) {
        public Mutation(
                MethodDescriptor<Q, R> method,
                Q request,
                String tenant,
                Envelope.Builder command,
                Function<StateView, Optional<Refused>> refusal,
                Function<CommandOutcome, R> reply) {
            this(method, request, tenant, command, refusal, reply, List.of());
        }

        /** One that is proposed in any state. */
        public Mutation(
                MethodDescriptor<Q, R> method,
                Q request,
                String tenant,
                Envelope.Builder command,
                Function<CommandOutcome, R> reply) {
            this(method, request, tenant, command, state -> Optional.empty(), reply);
        }

        public Mutation<Q, R> withFingerprints(List<ByteString> keyed) {
            return new Mutation<>(method, request, tenant, command, refusal, reply, keyed);
        }
    }

    /** Carries it out; fails with {@link Refused}. */
    public <Q extends Message, R> CompletableFuture<R> submit(Mutation<Q, R> ask) {
        RequestHeader header = header(ask.request());
        Problems.require(Names.requestIdProblem("header.requestId", header.getRequestId()));
        if (!leader.leading()) {
            return leader.unary(ask.method(), ask.request());
        }
        Envelope.Builder command = ask.command().setPrincipal(Callers.current().getPrincipal());
        if (command.getTenant().isEmpty()) {
            command.setTenant(ask.tenant());
        }
        WindowStarts.addTo(command, reads.newest().state(), clock.wallMillis());
        Envelope envelope = command.build();
        refuseTokens(envelope);
        Plan plan = envelope.hasHoldPlan()
                ? envelope.getHoldPlan().getPlan()
                : envelope.getCommitPlan().getPlan();
        RestoreGuard.checkRevision(reads.newest(), "plan.seenRevision", plan.getSeenRevision());
        boolean isAdmin = isAdmin();
        // A request passes the guard of the transport if this server has yet to replay its log.
        Function<StateView, Optional<Refused>> refusal = view -> LevelGuard.refusal(view, ask.method())
                .or(() -> memory.refusal(view.state(), envelope, isAdmin))
                .or(() -> ask.refusal().apply(view));
        return (header.getValidateOnly()
                        ? reads.linearizable().thenApply(Callers.bound(view -> validate(view, refusal, envelope)))
                        : decide(withIdentity(command, header, ask), ask.fingerprints(), refusal))
                .thenApply(done -> ask.reply().apply(accepted(done)));
    }

    /**
     * Carries out a request whose ids the leader must look up first.
     *
     * @param isKnown whether a state that may be stale tells all that is needed; otherwise a current one is read
     */
    public <Q extends Message, R> CompletableFuture<R> submit(
            MethodDescriptor<Q, R> method,
            Q request,
            Predicate<StateView> isKnown,
            Function<StateView, Mutation<Q, R>> ask) {
        Problems.require(
                Names.requestIdProblem("header.requestId", header(request).getRequestId()));
        if (!leader.leading()) {
            return leader.unary(method, request);
        }
        // Before the first entry, a command would be prepared without the feature level at which it is then applied.
        Function<StateView, Mutation<Q, R>> prepare = view -> ask.apply(initialised(view));
        return withoutQuorumRead(view -> Optional.of(view).filter(isKnown).map(prepare))
                .map(this::submit)
                .orElseGet(() -> reads.linearizable().thenCompose(Callers.bound(view -> submit(prepare.apply(view)))));
    }

    private static StateView initialised(StateView view) {
        if (!view.state().initialised()) {
            throw Refused.notInitialised();
        }
        return view;
    }

    /**
     * The result of a check on the applied view, which saves most requests a round trip to the followers. It is empty if
     * the check must be made on a linearizable view: because this leader is still applying the entries of earlier terms, or
     * because the check refuses the request, which a deposed leader might do wrongly.
     */
    private <T> Optional<T> withoutQuorumRead(Function<StateView, Optional<T>> check) {
        try {
            return Optional.of(reads.newest()).filter(leader::isOfCurrentTerm).flatMap(check);
        } catch (Refused unconfirmed) {
            return Optional.empty();
        }
    }

    /** A token that was pasted as a name or reason must not reach the log. Jobs and plans are too large to search. */
    private static void refuseTokens(Envelope command) {
        if (command.hasSubmitJob()
                || command.getRequeueJob().hasFinished()
                || command.hasAddJobEvent()
                || command.hasCommitPlan()
                || command.hasHoldPlan()) {
            return;
        }
        String text = command.toByteString().toString(StandardCharsets.ISO_8859_1);
        if (!Tokens.redact(text).equals(text)) {
            throw Problems.invalid("request: contains a token (expected: none, since requests are stored)");
        }
    }

    private CompletableFuture<CommandOutcome> decide(
            Envelope command, List<ByteString> fingerprints, Function<StateView, Optional<Refused>> refusal) {
        Envelope proposed = asStored(command, fingerprints);
        return propose(proposed, refusal)
                .thenCompose(Callers.bound(done ->
                        // An earlier attempt may have been in flight, and be known only now.
                        asStored(proposed, fingerprints).getFingerprint().equals(proposed.getFingerprint())
                                ? CompletableFuture.completedFuture(atFirst(proposed, done))
                                : decide(proposed, fingerprints, refusal)));
    }

    /** Gives a repeated request the fingerprint under which its outcome is stored. */
    private Envelope asStored(Envelope command, List<ByteString> fingerprints) {
        return reads.newest()
                .state()
                .requests()
                .outcome(command.getRequest())
                .map(RequestOutcome::getFingerprint)
                .filter(fingerprints::contains)
                .map(stored -> command.toBuilder().setFingerprint(stored).build())
                .orElse(command);
    }

    /** A request that was decided before gets that revision too: a watch from there on misses nothing of what it did. */
    private CommandOutcome atFirst(Envelope command, CommandOutcome done) {
        return reads.newest()
                .state()
                .requests()
                .outcome(command.getRequest())
                .filter(known -> known.getRevision() < done.revision()
                        && known.hasOutcome()
                        && (known.getOutcome().hasReference()
                                ? known.getFingerprint().equals(command.getFingerprint())
                                : known.getOutcome().equals(done.outcome())))
                .map(known -> new CommandOutcome(known.getRevision(), done.outcome()))
                .orElse(done);
    }

    /** A request that was decided before is answered with that, whatever the state says now: so look twice before refusing it. */
    private CompletableFuture<CommandOutcome> propose(
            Envelope command, Function<StateView, Optional<Refused>> refusal) {
        if (withoutQuorumRead(view -> Optional.of(view).filter(admits(refusal))).isPresent()) {
            return commit(command);
        }
        boolean isInFlight = commit.inFlight(command.getRequest());
        return reads.linearizable().thenCompose(Callers.bound(view -> {
            boolean known = isInFlight
                    || view.state().requests().outcome(command.getRequest()).isPresent();
            Optional<Refused> refused = known ? Optional.empty() : refusal.apply(view);
            return refused.isPresent() ? CompletableFuture.failedFuture(refused.get()) : commit(command);
        }));
    }

    private static Predicate<StateView> admits(Function<StateView, Optional<Refused>> refusal) {
        return view -> refusal.apply(view).isEmpty();
    }

    private CompletableFuture<CommandOutcome> commit(Envelope command) {
        return memory.reserving(() -> reads.newest().state(), command, isAdmin(), commit::submit);
    }

    private static boolean isAdmin() {
        return Callers.current().getRole() == Role.ROLE_ADMIN;
    }

    private CommandOutcome validate(StateView view, Function<StateView, Optional<Refused>> refusal, Envelope command) {
        refusal.apply(view).ifPresent(refused -> {
            throw refused;
        });
        ApplyContext next = new ApplyContext(view.revision() + 1, view.term(), clock.millis(), clock.wallMillis(), 0);
        return new CommandOutcome(0, dryRun.decide(view.state(), command, next).outcome());
    }

    private Envelope withIdentity(Envelope.Builder command, RequestHeader header, Mutation<?, ?> ask) {
        // Before the first entry the clock is not seeded, so an expiry from it would have passed when the command is
        // applied.
        initialised(reads.newest());
        long now = clock.millis();
        long expires =
                header.getExpiresMillis() == 0 ? now + ApiLimits.REQUEST_TTL_MILLIS_DEFAULT : header.getExpiresMillis();
        Problems.range("header.expiresMillis (cluster time)", expires, 1, now + ApiLimits.REQUEST_TTL_MILLIS_MAX);
        return command.setRequest(key(ask.tenant(), header.getRequestId()))
                .setFingerprint(
                        ask.fingerprints().isEmpty()
                                ? fingerprint(ask.request())
                                : ask.fingerprints().getFirst())
                .setExpiresMillis(expires)
                .build();
    }

    /** Each job has request ids of its own, so that it never gets the outcome of its owner's request or of another job's. */
    public static RequestKey key(String tenant, String requestId) {
        Identity caller = Callers.current();
        return new Caller(tenant, caller.getPrincipal())
                .request(Authorizer.isJob(caller) ? caller.getCredentialId() + "/" + requestId : requestId);
    }

    private static CommandOutcome accepted(CommandOutcome done) {
        Outcome outcome = done.outcome();
        if (outcome.hasRejected()) {
            throw new Refused(Refused.detail(
                            outcome.getRejected().getCode(),
                            outcome.getRejected().getMessage())
                    .setRevision(done.revision())
                    .build());
        }
        return done;
    }

    private static RequestHeader header(Message request) {
        return (RequestHeader) request.getField(headerField(request));
    }

    private static FieldDescriptor headerField(Message request) {
        return request.getDescriptorForType().findFieldByName(HEADER);
    }

    /** Of the body as the client sent it, before any default is filled in. */
    public static ByteString fingerprint(Message request) {
        Message body = request.toBuilder().clearField(headerField(request)).build();
        MessageDigest sha256 = Checksums.sha256();
        sha256.update(body.getDescriptorForType().getFullName().getBytes(StandardCharsets.UTF_8));
        return ByteString.copyFrom(sha256.digest(body.toByteArray()), 0, FINGERPRINT_BYTES);
    }
}
