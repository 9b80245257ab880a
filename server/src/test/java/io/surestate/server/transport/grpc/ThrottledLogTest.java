package io.surestate.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ThrottledLogTest {
    @Test
    void boundsTheLinesOfEachMinute() {
        List<String> lines = new ArrayList<>();
        AtomicLong nanos = new AtomicLong();
        ThrottledLog log = new ThrottledLog(lines::add, nanos::get);
        IntStream.range(0, 1_000).forEach(i -> log.accept("line " + i / 2));
        assertThat(lines).hasSize(ThrottledLog.LINES_PER_MINUTE_MAX).doesNotHaveDuplicates();

        nanos.set(TimeUnit.MINUTES.toNanos(1));
        log.accept("line 0");
        assertThat(lines).endsWith("line 0");
    }
}
