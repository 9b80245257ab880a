package io.surestate.testkit.log;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class RatisLogContractTest extends ReplicatedLogContract {
    @Override
    LogGroup open(Path directory) {
        return new RatisGroup(directory, Duration.ofMillis(400));
    }
}
