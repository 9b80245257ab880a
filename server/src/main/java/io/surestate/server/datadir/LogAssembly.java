package io.surestate.server.datadir;

import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.Settings;
import io.surestate.log.v1.InitCluster;
import io.surestate.server.config.MemoryLimits;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.config.ServerConfig.ServerAddress;
import io.surestate.server.replication.raft.RaftSettings;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.UUID;

/** Builds the settings of the replicated log and its first command from the configuration. */
public final class LogAssembly {
    private LogAssembly() {}

    public static InitCluster initCluster(ServerConfig config) {
        return InitCluster.newBuilder()
                .setClusterId(config.clusterId())
                .setHistoryId(UUID.randomUUID().toString())
                .setFeatureLevel(FeatureLevels.NEWEST)
                .setHistoryLimits(HistoryLimits.newBuilder()
                        .setBytes(LogLimits.HISTORY_BYTES_DEFAULT)
                        .setDetailsFirst(true))
                .setSettings(Settings.newBuilder()
                        .setLeaseMillis(config.lease().toMillis())
                        .setLeaseMarginMillis(config.leaseMargin().toMillis())
                        .setHeartbeatMillis(config.heartbeat().toMillis())
                        .setKeepRoomAfterMillis(config.reserveAfter().toMillis())
                        .setHoldDownMillis(config.holdDown().toMillis()))
                .build();
    }

    public static RaftSettings settings(ServerConfig config, DataDir dataDir, MemoryLimits memory) {
        return new RaftSettings(
                config.serverId(),
                config.clusterId(),
                config.servers().stream().map(ServerAddress::voter).toList(),
                dataDir.joins(),
                dataDir.directory().resolve("raft"),
                config.electionTimeout(),
                config.snapshotEveryEntries(),
                config.within(memory).logSegmentBytes());
    }
}
