package io.surestate.scheduler.jobclass;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MinRunTimeRulesTest {
    private final TestCluster test = new TestCluster();

    private void setForCluster(long millis) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getSetQueueSettingsBuilder().getSettingsBuilder().setMinRunMillis(millis);
        test.cluster.apply(command);
    }

    @ParameterizedTest
    @CsvSource({"'', '', 1000", "plain, '', 1000", "long, '', 5000", "long, none-qos, 0", "plain, none-qos, 0"})
    void aQosGoesBeforeAPartitionAndThatBeforeTheCluster(String partition, String qos, long millis) {
        setForCluster(1_000);
        Envelope.Builder put = Envelope.newBuilder();
        put.getPutResourcesBuilder()
                .addResourcesBuilder()
                .setJobclass(JobClass.newBuilder().setName("plain"));
        put.getPutResourcesBuilder()
                .addResourcesBuilder()
                .setJobclass(JobClass.newBuilder().setName("long").setMinRunMillis(5_000));
        put.getPutResourcesBuilder()
                .addResourcesBuilder()
                .setJobclass(
                        JobClass.newBuilder().setName("none-qos").setQos(true).setMinRunMillis(0));
        test.cluster.apply(put);
        Job.Builder job = Job.newBuilder();
        job.getSpecBuilder().setJobClass(partition).setQos(qos);

        assertThat(new ClassRules(test.state()).minRunMillis(job.build())).isEqualTo(millis);
    }

    @Test
    void itIsOffUntilItIsSetAndTheRulesThenNoLongerHold() {
        ClassRules rules = new ClassRules(test.state());

        setForCluster(1_000);

        assertThat(rules.minRunMillis(Job.getDefaultInstance())).isZero();
        assertThat(rules.holdIn(test.state())).isFalse();
    }
}
