package io.surestate.testkit.log;

import java.nio.file.Path;
import java.time.Duration;

class RatisLogContractTest extends ReplicatedLogContract {
    @Override
    LogGroup open(Path folder) {
        return new RatisGroup(folder, Duration.ofMillis(400));
    }
}
