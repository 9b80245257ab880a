package io.surestate.server.api;

/**
 * Dependencies shared by all gRPC services.
 *
 * @param reads finds a state as fresh as a request asks for
 * @param pages keeps lists at one revision
 * @param pool runs the reads whose cost grows with what they return
 * @param leader forwards what only the leader answers
 */
public record ApiContext(Reads reads, Pages pages, ReadPool pool, LeaderCalls leader) {}
