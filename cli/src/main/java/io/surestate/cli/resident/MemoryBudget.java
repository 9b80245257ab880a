package io.surestate.cli.resident;

import java.util.HashMap;
import java.util.Map;

/** Limits the bytes of files and replies that running commands have taken in. Thread-safe. */
final class MemoryBudget {
    /** Each command may take this much, whatever the others have. */
    static final long GUARANTEED_BYTES = 512 << 10;

    static final long ACCOUNT_BYTES_MAX = 32 << 20;
    static final long TOTAL_BYTES_MAX = 64 << 20;

    private final Map<Object, Long> byAccount = new HashMap<>();
    private long total;

    /** What one command has taken. */
    final class Share implements AutoCloseable {
        private final Object account;
        private long taken;

        private Share(Object account) {
            this.account = account;
        }

        /** False, and takes nothing, beyond a limit. */
        boolean take(long bytes) {
            synchronized (MemoryBudget.this) {
                boolean fits = taken + bytes <= GUARANTEED_BYTES
                        || (byAccount.getOrDefault(account, 0L) + bytes <= ACCOUNT_BYTES_MAX
                                && total + bytes <= TOTAL_BYTES_MAX);
                if (fits) {
                    add(bytes);
                }
                return fits;
            }
        }

        void release(long bytes) {
            synchronized (MemoryBudget.this) {
                add(-Math.min(bytes, taken));
            }
        }

        private void add(long bytes) {
            taken += bytes;
            total += bytes;
            byAccount.merge(account, bytes, Long::sum);
            byAccount.remove(account, 0L);
        }

        @Override
        public void close() {
            release(Long.MAX_VALUE);
        }
    }

    Share open(Object account) {
        return new Share(account);
    }
}
