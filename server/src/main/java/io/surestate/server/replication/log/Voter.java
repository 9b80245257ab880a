package io.surestate.server.replication.log;

/**
 * A server that votes on the log.
 *
 * @param peerAddress host:port of the log's own traffic
 * @param clientAddress host:port that clients, agents and the questions of other servers go to
 */
public record Voter(String id, String peerAddress, String clientAddress) {}
