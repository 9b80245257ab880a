package io.surestate.server.replication.log;

/** The term of a follower at some moment after its read began. */
public record FollowerTerm(String serverId, long term) {}
