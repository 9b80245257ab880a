package io.surestate.agent.attestation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.surestate.agent.core.AgentLink;
import io.surestate.agent.core.AgentLink.Events;
import io.surestate.api.ReportData;
import io.surestate.api.v1.AgentMessage;
import io.surestate.api.v1.AttestationChallenge;
import io.surestate.api.v1.AttestationEvidence;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.ServerMessage;
import io.surestate.api.v1.Tee;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AttestingLinkTest {
    private final List<AgentMessage> sent = new ArrayList<>();
    private final List<ServerMessage> passedOn = new ArrayList<>();
    private final Queue<Runnable> worker = new ArrayDeque<>();
    private final PublicKey first = newKey();
    private PublicKey key = first;
    private final OwnKeys keys = new OwnKeys(() -> Optional.of(key));
    private AgentLink.Events server;

    @TempDir
    private Path directory;

    private static PublicKey newKey() {
        try {
            return KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private AgentLink open(EvidenceSource source) {
        AgentLink wire = new AgentLink() {
            @Override
            public void open(long stream, Events events) {
                server = events;
            }

            @Override
            public void send(long stream, AgentMessage message) {
                sent.add(message);
            }

            @Override
            public void close(long stream, boolean failed) {}
        };
        AgentLink link = new AttestingLink(wire, source, keys, worker::add, Runnable::run);
        link.open(1, new AgentLink.Events() {
            @Override
            public void message(long stream, ServerMessage message, long nowMillis) {
                passedOn.add(message);
            }

            @Override
            public void closed(long stream, ErrorDetail why, long nowMillis) {}
        });
        return link;
    }

    private AttestationChallenge challenge(String nonce, PublicKey seen) {
        AttestationChallenge challenge = AttestationChallenge.newBuilder()
                .setNonce(ByteString.copyFromUtf8(nonce))
                .setKeySha256(ReportData.keySha256(seen))
                .build();
        server.message(1, ServerMessage.newBuilder().setChallenge(challenge).build(), 0);
        return challenge;
    }

    private AttestationEvidence answer() {
        assertThat(sent).isEmpty();
        worker.remove().run();
        assertThat(worker).isEmpty();
        return sent.remove(0).getEvidence();
    }

    /** Plain files in place of the kernel's attributes. */
    private Path tsm(String provider) throws IOException {
        Path entry = Files.createDirectories(directory.resolve("kernel/config/tsm/report/surestate"));
        for (String attribute : List.of("inblob", "outblob", "auxblob")) {
            Files.writeString(entry.resolve(attribute), attribute);
        }
        Files.writeString(entry.resolve("provider"), provider + "\n");
        open(ConfigfsTsm.find(directory).orElseThrow());
        return entry;
    }

    private void program(String script) throws IOException {
        Path program = Files.writeString(directory.resolve("hook"), "#!/bin/sh\n" + script);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        open(new EvidenceProgram(new Hook(program, Duration.ofMinutes(2)), "n1", directory));
    }

    @Test
    void theHelloOffersEvidenceAndOtherMessagesPass() {
        open(data -> AttestationEvidence.newBuilder())
                .send(
                        1,
                        AgentMessage.newBuilder()
                                .setHello(Hello.getDefaultInstance())
                                .build());
        server.message(1, ServerMessage.getDefaultInstance(), 0);
        assertThat(sent.get(0).getHello().getAttests()).isTrue();
        assertThat(passedOn).hasSize(1);
        assertThat(ConfigfsTsm.find(directory)).isEmpty();
    }

    @Test
    void theKernelSignsTheNewestChallengeOffTheAgentThread() throws IOException {
        Path entry = tsm("sev_guest");
        challenge("older", key);
        AttestationChallenge newest = challenge("newest", key);
        AttestationEvidence evidence = answer();
        assertThat(entry.resolve("inblob")).hasBinaryContent(ReportData.of(newest));
        assertThat(evidence.getNonce()).isEqualTo(newest.getNonce());
        assertThat(evidence.getTee()).isEqualTo(Tee.TEE_SEV_SNP);
        assertThat(evidence.getReport().toStringUtf8()).isEqualTo("outblob");
        assertThat(evidence.getCertificateTable().toStringUtf8()).isEqualTo("auxblob");
    }

    @Test
    void asksAtTheMostPrivilegedLevelThatTheKernelAllows() throws IOException {
        Path entry = tsm("sev_guest");
        Files.writeString(entry.resolve("privlevel_floor"), "2\n");
        Files.writeString(entry.resolve("privlevel"), "");
        challenge("n", key);
        assertThat(answer().getError()).isEmpty();
        assertThat(entry.resolve("privlevel")).hasContent("2");
    }

    @Test
    void onlyItsOwnKeysAreSignedIncludingOneThatWasReplaced() throws IOException {
        Path entry = tsm("tdx_guest");
        challenge("n", newKey());
        assertThat(answer().getError()).contains("not this agent's");
        assertThat(entry.resolve("inblob")).hasContent("inblob");

        key = newKey();
        challenge("n", first);
        assertThat(answer().getTee()).isEqualTo(Tee.TEE_TDX);
    }

    @Test
    void anUnknownProviderOrAnOversizedReportIsAnError() throws IOException {
        tsm("arm_cca_guest");
        challenge("n", key);
        assertThat(answer().getError()).contains("arm_cca_guest");
        Files.write(tsm("tdx_guest").resolve("outblob"), new byte[40_000]);
        challenge("n", key);
        assertThat(answer().getError()).contains("outblob", "too large");
    }

    @Test
    void aProgramGetsTheReportDataAndAnswersInJson() throws IOException {
        program(
                "printf '{\"tee\": \"SGX\", \"report\": \"cXVvdGU=\", \"collateral\": [\"%s\"]}' $SURESTATE_REPORT_DATA");
        AttestationChallenge challenge = challenge("n", key);
        AttestationEvidence evidence = answer();
        assertThat(evidence.getReport().toStringUtf8()).isEqualTo("quote");
        assertThat(evidence.getCollateralList()).containsExactly(HexFormat.of().formatHex(ReportData.of(challenge)));

        program("echo no device >&2; exit 3");
        challenge("n", key);
        assertThat(answer().getError()).isEqualTo("hooks.attestation: exit code 3: no device");
        program("echo text");
        challenge("n", key);
        assertThat(answer().getError()).contains("no valid tee");
    }
}
