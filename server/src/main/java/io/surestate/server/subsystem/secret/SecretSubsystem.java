package io.surestate.server.subsystem.secret;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.surestate.api.v1.JobEvent;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.node.session.AgentHub;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Has the cluster's keys. It stores the secrets of tenants encrypted, seals jobs, and opens both for the agents that start their tasks. */
public final class SecretSubsystem implements Subsystem {
    private static final long RELOAD_SECONDS = 1;

    private final ServerContext server;
    private final AgentHub agents;
    private final KeyFile keyFile;
    private final OutputEncryption outputs;
    private final JobSeals seals;

    /** @param authenticates says that the cluster tells its users apart, and so needs a key */
    public SecretSubsystem(ServerContext server, AgentHub agents, Optional<Path> keyFile, boolean authenticates) {
        this.server = server;
        this.agents = agents;
        this.keyFile = new KeyFile(keyFile);
        JobKeys keys = new JobKeys(
                this.keyFile, () -> server.controllers().views().newest().state());
        this.outputs = new OutputEncryption(this.keyFile, keys);
        this.seals = new JobSeals(this.keyFile, keys, authenticates);
        // The log starts before the subsystems do, and a leader needs the keys at once.
        this.keyFile.reload();
    }

    public JobSeals seals() {
        return seals;
    }

    /** Returns the output that an event keeps, unless this server lacks its key. */
    public Optional<ByteString> decryptOutput(JobEvent event) {
        return outputs.decrypt(event);
    }

    @Override
    public List<BindableService> services() {
        return List.of(new SecretsService(server.mutations(), server.api().pages(), keyFile, seals));
    }

    @Override
    public void start() {
        agents.setStartData(new SecretDelivery(keyFile, seals));
        agents.setReportEncryption(outputs::encrypt);
        if (keyFile.isConfigured()) {
            var _ = server.threads()
                    .timers("secret-keys", 1)
                    .scheduleWithFixedDelay(keyFile::reload, RELOAD_SECONDS, RELOAD_SECONDS, TimeUnit.SECONDS);
        }
    }
}
