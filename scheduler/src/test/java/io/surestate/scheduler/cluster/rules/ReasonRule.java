package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutTenant;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.estimate.Explainer;
import io.surestate.scheduler.estimate.StartTrials;
import io.surestate.scheduler.estimate.Suggestion;
import java.util.List;

/** Checks rule 7: reasons are true. It changes the cluster, so it comes last. */
record ReasonRule(Findings findings, Driver driver, Dice dice) {
    /** Explains a new job before the queue has had a pass. */
    void checkNewJob(Job job) {
        if (JobActions.isAdmitted(driver, job)) {
            Job submitted = new JobActions(driver).submit(job);
            driver.sync();
            checkStart(submitted, Explainer.explain(snapshot(submitted), submitted));
        }
    }

    /**
     * Explains a job that waits at rest, and follows the advice as the manual says: it cancels the job and submits it again. Sometimes
     * another job has just lost priority, which can make it a victim.
     */
    void checkWaitingJob() {
        if (dice.percent(30)) {
            new JobActions(driver).setPriority(new JobActions.Pick("", dice.between(0, 999)), -10);
            driver.pause();
        }
        List<Gang> waiting = Model.of(driver).waiting().stream()
                .filter(gang -> !gang.job().hasReplicaOf() && !gang.job().hasElement())
                .toList();
        if (waiting.isEmpty()) {
            return;
        }
        Job job = dice.of(waiting).job();
        QueueSnapshot snapshot = snapshot(job);
        JobExplanation explanation = Explainer.explain(snapshot, job);
        if (explanation.getSuggestion().isEmpty()) {
            checkStart(job, explanation);
            return;
        }
        Suggestion advice = new StartTrials(snapshot).smallestChange(job).orElseThrow();
        driver.history.note("advice for " + job.getName() + ": " + explanation.getSuggestion());
        Job changed =
                advice.tenant().isPresent() ? raiseQuota(job, advice.tenant().get()) : submitAgain(job, advice.job());
        driver.pause();
        findings.check(
                Check.ADVICE_STARTS_JOB,
                Model.of(driver),
                advice.text().equals(explanation.getSuggestion()) && hasStarted(changed),
                () -> job.getName() + " does not start after: " + explanation.getSuggestion());
    }

    private Job raiseQuota(Job job, Tenant tenant) {
        driver.cluster.apply(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setTenant(TenantUpdate.newBuilder()
                                .setName(tenant.getName())
                                .setMax(tenant.getMax()))));
        return job;
    }

    private Job submitAgain(Job job, Job advised) {
        JobActions.cancel(driver.cluster, job);
        return new JobActions(driver)
                .submit(Job.newBuilder()
                        .setName(job.getName() + "-again")
                        .setTenant(job.getTenant())
                        .setPrincipal(job.getPrincipal())
                        .setSpec(advised.getSpec())
                        .build());
    }

    private void checkStart(Job job, JobExplanation explanation) {
        if (explanation.getReason().contains("can start now")) {
            driver.history.note("explanation of " + job.getName() + ": " + explanation.getReason());
            driver.pause();
            findings.check(
                    Check.CAN_START_NOW_IS_FOLLOWED_BY_START,
                    Model.of(driver),
                    hasStarted(job),
                    () -> job.getName() + " waits");
        }
    }

    private boolean hasStarted(Job job) {
        return driver.history.startedMillis(job) >= driver.now() - Driver.PAUSE_MILLIS
                || driver.state()
                        .job(job.getUid())
                        .filter(entry -> JobFacts.hasItsTurn(entry.job()))
                        .isPresent();
    }

    private QueueSnapshot snapshot(Job job) {
        return driver.queue().snapshot(other -> other.getUid().equals(job.getUid()), 1);
    }
}
