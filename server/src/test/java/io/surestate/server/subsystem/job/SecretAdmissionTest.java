package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.SecretRef;
import io.surestate.server.fixture.LoneServer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretAdmissionTest {
    @ParameterizedTest
    @CsvSource({
        "s,'','','',either env or path",
        "s,'',B,b,either env or path",
        "S,'',B,'',secrets.name",
        "s,a/b,B,'',secrets.key",
        "s,'',A,'',given once",
        "s,'',SURESTATE_B,'',SURESTATE_",
        "s,'','',/etc/b,without an image",
        "s,'','',../b,without . and ..",
        "s,'','',b/,the path of a file",
        "s,'','',dir,apart from",
        "s,'','',dir/a/b,apart from"
    })
    void refusesABadReference(String name, String key, String env, String path, String problem) {
        Job.Builder job = LoneServer.job("a", 1, 1_000).toBuilder();
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .addSecrets(SecretRef.newBuilder().setName("s").setEnv("A"))
                .addSecrets(SecretRef.newBuilder().setName("s").setPath("dir/a"))
                .addSecrets(SecretRef.newBuilder()
                        .setName(name)
                        .setKey(key)
                        .setEnv(env)
                        .setPath(path));
        assertThatThrownBy(() -> JobAdmission.admit(job.build(), "t", "p")).hasMessageContaining(problem);
    }
}
