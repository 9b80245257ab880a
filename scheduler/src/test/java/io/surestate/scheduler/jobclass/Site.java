package io.surestate.scheduler.jobclass;

import com.google.protobuf.TextFormat;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.statemachine.resource.ResourceKinds;

/** A virtual cluster with job classes, which tests give in the text format of protobuf. */
final class Site {
    final TestCluster test;

    Site(int nodes, int gpus) {
        test = new TestCluster().nodes(nodes, "h", gpus);
    }

    void put(String... classes) {
        PutResources.Builder put = PutResources.newBuilder();
        for (String text : classes) {
            try {
                put.addResources(ResourceKinds.JOB_CLASS.wrap(
                        ResourceKinds.JOB_CLASS.admit(TextFormat.parse(text, JobClass.class))));
            } catch (TextFormat.ParseException malformed) {
                throw new AssertionError(malformed);
            }
        }
        test.cluster.apply(Envelope.newBuilder().setPutResources(put));
    }

    static String gpus(int count) {
        return "amounts {devices {name: 'gpu' amount: " + count + "}}";
    }

    /** @param owner {@code TENANT/USER} */
    static Job.Builder job(String owner, String name, String partition, int tasks, int gpus, long limit) {
        Job.Builder job = TestCluster.job(owner.split("/", 2)[0], name, tasks, gpus, limit)
                .setPrincipal(owner.split("/", 2)[1]);
        job.getSpecBuilder().setJobClass(partition);
        return job;
    }

    Job admit(Job.Builder job) {
        return ClassAdmission.admit(test.state(), job.build());
    }

    void submit(Job.Builder job) {
        test.submit(admit(job).toBuilder());
    }

    void run(Job.Builder job) {
        submit(job);
        test.settle();
    }
}
