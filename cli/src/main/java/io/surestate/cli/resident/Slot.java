package io.surestate.cli.resident;

import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.random.RandomGenerator;

/** What one running command has of its process. It counts towards the limits of the account that the kernel named. */
interface Slot {
    /** Counts bytes that the command takes in; false beyond a limit. */
    boolean take(long bytes);

    /** Stops counting bytes that the command has taken in and no longer holds. */
    void release(long bytes);

    /** Waits until the command may list a page. */
    void awaitTurn() throws InterruptedException;

    /** Makes the command one of those that stay attached to a job, which hold up no other; false if there are too many. */
    boolean attach(boolean step);

    /** As {@link ConnectionPool#client}. */
    ClusterClient client(
            List<Endpoint> servers, RandomGenerator random, Credentials credentials, ObjIntConsumer<String> onResponse);
}
