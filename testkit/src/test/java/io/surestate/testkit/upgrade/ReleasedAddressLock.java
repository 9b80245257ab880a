package io.surestate.testkit.upgrade;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Lets one test class of a machine at a time use {@link ReleasedData#ADDRESS}, since builds in several clones would otherwise reach
 * each other's servers. The lock is a listening socket on that address, so it works across accounts and ends with its process.
 */
final class ReleasedAddressLock implements BeforeAllCallback {
    private static final int PORT = 7309;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        InetAddress address = InetAddress.getByName(ReleasedData.ADDRESS);
        ServerSocket lock = await().atMost(Duration.ofMinutes(30))
                .ignoreException(BindException.class)
                .until(() -> new ServerSocket(PORT, 1, address), ServerSocket::isBound);
        // JUnit closes what is in the store when the class has ended.
        context.getStore(ExtensionContext.Namespace.create(getClass())).put(PORT, lock);
    }
}
