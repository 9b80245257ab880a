package io.surestate.server.subsystem;

import io.surestate.server.api.ApiContext;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.metrics.Meters;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.replication.peer.ServerChannels;
import io.surestate.server.thread.ServerThreads;

/**
 * What every subsystem may use.
 *
 * @param api reads, paging and forwarding to the leader
 * @param mutations the way of a client's change into the log
 * @param controllers what a controller needs
 * @param channels to the other servers
 */
public record ServerContext(
        String clusterId,
        String serverId,
        ApiContext api,
        Mutations mutations,
        ControllerContext controllers,
        ReplicatedLog log,
        ServerChannels channels,
        ServerThreads threads,
        Meters meters) {}
