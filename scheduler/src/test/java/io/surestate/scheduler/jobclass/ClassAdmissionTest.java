package io.surestate.scheduler.jobclass;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.jobclass.Site.gpus;
import static io.surestate.scheduler.jobclass.Site.job;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.ResourceRef;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.SubmitJob;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClassAdmissionTest {
    private final Site site = new Site(4, 8);

    ClassAdmissionTest() {
        site.test.tenant("lab", any -> {}).tenant("vision", tenant -> tenant.setParent("lab"));
        site.put(
                "name: 'batch' is_default: true default_time_limit_millis: 7200000 max_time_limit_millis: 86400000 deny {users: 'mallory'} per_user {"
                        + gpus(16) + "}",
                "name: 'debug' max_time_limit_millis: 3600000 max_job {nodes: 2} allow_qos: 'debug-qos'",
                "name: 'own' allow {tenants: 'lab' users: 'guest'} min_job {" + gpus(1) + "}",
                "name: 'normal' qos: true is_default: true",
                "name: 'debug-qos' qos: true per_user {submitted_jobs: 3}",
                "name: 'labs' qos: true default_for {tenants: 'lab'} allow {tenants: 'lab'}",
                "name: 'boss' qos: true default_for {users: 'boss'} max_time_limit_millis: 1800000");
    }

    private Job admit(String owner, String partition, String qos, int tasks, int gpus, long hours) {
        Job.Builder job = job(owner, "j", partition, tasks, gpus, hours * HOUR);
        job.getSpecBuilder().setQos(qos);
        return site.admit(job);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', nullValues = "null", emptyValue = "", textBlock = """
            x/ann       | ''            | ''    | 1 | 0 | 0 | batch normal 120
            vision/ann  | ''            | ''    | 1 | 0 | 0 | batch labs 120
            vision/boss | ''            | ''    | 1 | 0 | 0 | batch boss 30
            x/ann       | debug         | debug | 2 | 0 | 0 | debug debug-qos 60
            x/ann       | debug,batch   | debug | 1 | 0 | 3 | batch debug-qos 180
            vision/ann  | own           | ''    | 1 | 1 | 0 | own labs 0
            x/guest     | own           | ''    | 1 | 1 | 0 | own normal 0
            """)
    void aJobGetsItsClassesAndItsTimeLimit(
            String owner, String partition, String qos, int tasks, int gpus, long hours, String expected) {
        JobSpec spec = admit(owner, partition, qos, tasks, gpus, hours).getSpec();

        assertThat(spec.getJobClass() + " " + spec.getQos() + " " + spec.getTimeLimitMillis() / 60_000)
                .isEqualTo(expected);
        assertThat(spec.getGroups(0).getJobClass()).isEqualTo(spec.getJobClass());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x/ann     | absent | ''     | 1 | 0 | 0 | a partition that you may use: batch, debug)
            x/ann     | normal | ''     | 1 | 0 | 0 | a partition that you may use
            x/ann     | ''     | batch  | 1 | 0 | 0 | a QOS that you may use
            x/ann     | own    | ''     | 1 | 1 | 0 | own is not open to ann in tenant x
            x/ann     | ''     | labs   | 1 | 0 | 0 | labs is not open to ann
            x/mallory | ''     | ''     | 1 | 0 | 0 | batch is not open to mallory
            x/ann     | debug  | ''     | 1 | 0 | 0 | the allowQos of class debug
            x/ann     | debug  | debug  | 1 | 0 | 2 | at most 1 h, the maxTimeLimit of class debug); partitions that allow it: batch
            x/ann     | debug  | debug  | 3 | 0 | 0 | nodes: 3 (expected: at most 2, the maxJob of class debug)
            x/ann     | batch  | boss   | 1 | 0 | 1 | the maxTimeLimit of class boss
            x/ann     | ''     | ''     | 3 | 8 | 0 | gpu: 24 (expected: at most 16, the perUser of class batch)
            x/guest   | own    | ''     | 1 | 0 | 0 | gpu: 0 (expected: at least 1, the minJob of class own)
            """)
    void aRefusalNamesTheRuleAndTheWayOut(
            String owner, String partition, String qos, int tasks, int gpus, long hours, String message) {
        assertThatThrownBy(() -> admit(owner, partition, qos, tasks, gpus, hours))
                .isInstanceOf(ClassRefusal.class)
                .hasMessageContaining(message);
    }

    @Test
    void aClusterWithoutClassesChangesNothingAndKnowsNoName() {
        Site plain = new Site(1, 1);
        Job.Builder job = job("x/ann", "j", "", 1, 0, 0);

        assertThat(plain.admit(job)).isEqualTo(job.build());
        assertThatThrownBy(() -> plain.admit(job("x/ann", "j", "batch", 1, 0, 0)))
                .hasMessageContaining("there is no partition");
    }

    private Outcome submit(String owner, String name, String indices) {
        Job.Builder job = job(owner, name, "debug", 1, 0, 0);
        job.getSpecBuilder().setQos("debug");
        if (!indices.isEmpty()) {
            job.getSpecBuilder().getArrayBuilder().setIndices(indices);
        }
        return site.test.cluster.apply(
                Envelope.newBuilder().setSubmitJob(SubmitJob.newBuilder().setJob(site.admit(job))));
    }

    @Test
    void theLedgerCountsTheSubmittedJobsOfEachUserWithTheElementsOfArrays() {
        String uid = submit("x/ann", "one", "").getJob().getUid();

        assertThatThrownBy(() -> submit("x/ann", "many", "1-3"))
                .hasMessageStartingWith("jobs of user ann in class debug-qos: 4");
        assertThat(submit("x/ann", "many", "1-2").hasJob()).isTrue();
        site.test.settle();
        assertThatThrownBy(() -> submit("y/ann", "more", "")).hasMessageContaining("submittedJobs");
        assertThat(submit("x/bob", "his", "1-3").hasJob()).isTrue();
        site.test.cluster.finish(uid);
        assertThat(submit("y/ann", "more", "").hasJob()).isTrue();
    }

    @Test
    void onlyAnAdminRaisesATimeLimitAboveThatOfTheClass() {
        AmendJob.Builder longer = AmendJob.newBuilder()
                .setTenant("x")
                .setJob(submit("x/ann", "one", "").getJob().getUid())
                .setTimeLimitMillis(2 * HOUR);

        assertThatThrownBy(() -> site.test.cluster.apply(Envelope.newBuilder().setAmendJob(longer)))
                .hasMessageContaining("maxTimeLimit of class debug");
        assertThat(site.test
                        .cluster
                        .apply(Envelope.newBuilder().setAmendJob(longer.setMayExtend(true)))
                        .hasJob())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            name: 'second' is_default: true        | one default partition
            name: 'batch' qos: true                | qos: changed
            name: 'low' preempted_by: 'batch'      | a class with a priority above 0
            name: 'low' preempted_by: 'absent'     | preemptedBy
            name: 'p' allow_qos: 'batch'           | a class with qos: true
            """)
    void classesMustAgree(String text, String message) {
        assertThatThrownBy(() -> site.put(text)).hasMessageContaining(message);
    }

    @Test
    void aClassThatIsNamedIsNotDeleted() {
        submit("x/ann", "waiting", "");

        assertThatThrownBy(() -> delete("debug")).hasMessageContaining("1 waiting job: waiting");
        assertThatThrownBy(() -> delete("debug-qos")).hasMessageContaining("named by class debug");
    }

    private void delete(String name) {
        site.test.cluster.apply(Envelope.newBuilder()
                .setDeleteResources(DeleteResources.newBuilder()
                        .addResources(
                                ResourceRef.newBuilder().setKind("jobclass").setName(name))));
    }
}
