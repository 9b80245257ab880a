package io.surestate.agent.attestation;

import io.surestate.agent.core.AgentLink;
import io.surestate.agent.core.AgentLink.Events;
import io.surestate.api.ReportData;
import io.surestate.api.v1.AgentMessage;
import io.surestate.api.v1.AttestationChallenge;
import io.surestate.api.v1.AttestationEvidence;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.ServerMessage;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A link that offers evidence in each hello, and answers challenges itself. Evidence is made on a thread of its own, because hardware and
 * programs are slow and the lease depends on the agent thread.
 */
public final class AttestingLink implements AgentLink {
    private static final Logger LOG = LoggerFactory.getLogger(AttestingLink.class);

    private final AgentLink link;
    private final EvidenceSource source;
    private final OwnKeys keys;
    private final Executor worker;
    private final Executor agentThread;
    /** Only the newest challenge is worth an answer. */
    private final AtomicReference<@Nullable Waiting> waiting = new AtomicReference<>();

    private record Waiting(long stream, AttestationChallenge challenge) {}

    /** @param worker runs one thing at a time */
    public AttestingLink(AgentLink link, EvidenceSource source, OwnKeys keys, Executor worker, Executor agentThread) {
        this.link = link;
        this.source = source;
        this.keys = keys;
        this.worker = worker;
        this.agentThread = agentThread;
    }

    @Override
    public void open(long stream, Events events) {
        link.open(stream, new Events() {
            @Override
            public void message(long number, ServerMessage message, long nowMillis) {
                if (!message.hasChallenge()) {
                    events.message(number, message, nowMillis);
                } else if (waiting.getAndSet(new Waiting(number, message.getChallenge())) == null) {
                    worker.execute(AttestingLink.this::answer);
                }
            }

            @Override
            public void closed(long number, ErrorDetail why, long nowMillis) {
                events.closed(number, why, nowMillis);
            }
        });
    }

    private void answer() {
        Waiting next = Objects.requireNonNull(waiting.getAndSet(null));
        AgentMessage answer = AgentMessage.newBuilder()
                .setEvidence(
                        evidence(next.challenge()).setNonce(next.challenge().getNonce()))
                .build();
        agentThread.execute(() -> link.send(next.stream(), answer));
    }

    private AttestationEvidence.Builder evidence(AttestationChallenge challenge) {
        try {
            // Evidence for another key would attest whoever holds that key.
            if (!keys.has(challenge.getKeySha256())) {
                throw new IOException(
                        "the server saw a TLS key that is not this agent's (expected: no proxy that ends TLS)");
            }
            return source.evidence(ReportData.of(challenge));
        } catch (IOException failed) {
            // The message of a file system's exception is often only the path.
            String reason =
                    failed instanceof FileSystemException ? failed.toString() : String.valueOf(failed.getMessage());
            LOG.warn("No attestation evidence: {}", reason);
            return AttestationEvidence.newBuilder().setError(reason);
        }
    }

    @Override
    public void send(long stream, AgentMessage message) {
        link.send(
                stream,
                message.hasHello()
                        ? message.toBuilder()
                                .setHello(message.getHello().toBuilder().setAttests(true))
                                .build()
                        : message);
    }

    @Override
    public void close(long stream, boolean failed) {
        link.close(stream, failed);
    }
}
