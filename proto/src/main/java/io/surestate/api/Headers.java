package io.surestate.api;

import io.grpc.Metadata;

/** gRPC metadata of the API. */
public final class Headers {
    /**
     * In replies: the cluster's history id. In requests, optional: the one that the client saw last; a cluster that was restored since
     * refuses with HISTORY_CHANGED.
     */
    public static final Metadata.Key<String> HISTORY_ID =
            Metadata.Key.of("surestate-history-id", Metadata.ASCII_STRING_MARSHALLER);

    /** In replies of a follower: the leader's client address. Mutations that go there directly save a hop. */
    public static final Metadata.Key<String> LEADER =
            Metadata.Key.of("surestate-leader", Metadata.ASCII_STRING_MARSHALLER);

    /** In requests: {@code Bearer} and a token. */
    public static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** In requests of a portal, optional: the person for whom it acts. */
    public static final Metadata.Key<String> ON_BEHALF_OF =
            Metadata.Key.of("surestate-on-behalf-of", Metadata.ASCII_STRING_MARSHALLER);

    /** Begins the user agent of the Java client and of servers. Without it, servers of 0.8.0 leave out some kinds of events and conflicts. */
    public static final String USER_AGENT = "surestate-java/1";

    private Headers() {}
}
