package io.surestate.testkit.mutant;

import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.api.v1.Settings;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.InitCluster;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.RegisterNode;
import io.surestate.log.v1.SubmitJob;
import io.surestate.server.api.Authorizer;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.Core;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.testkit.check.LedgerRules;
import java.util.ArrayList;
import java.util.List;

/**
 * Moves a gang to a core that another job has taken since the move was planned. Few seeds of the simulation have that race, so this
 * scenario scripts it, under the simulation's rules for the ledger.
 */
public final class StaleMoveTrial implements Trial {
    private final Core core = new Core((index, command, fault) -> {
        throw fault;
    });
    private final LedgerRules rules = new LedgerRules();
    private final List<String> problems = new ArrayList<>();
    private ClusterState state = ClusterState.empty();

    @Override
    public String run(long unusedSeed) {
        apply(Envelope.newBuilder()
                .setInitCluster(InitCluster.newBuilder()
                        .setClusterId("c")
                        .setHistoryId("h")
                        .setFeatureLevel(FeatureLevels.NEWEST)
                        .setSettings(Settings.newBuilder()
                                .setLeaseMillis(10_000)
                                .setLeaseMarginMillis(1_000)
                                .setHeartbeatMillis(1_000))));
        List.of("source", "target").forEach(this::register);
        start("moving", "source");
        Allocation held =
                state.node("source").orElseThrow().allocations().iterator().next();
        GangPlacement.Builder move = gang("moving", "target").setMove("drain");
        move.addEvictionsBuilder()
                .getAllocationBuilder()
                .setNode(held.getNode())
                .setId(held.getId())
                .setEpoch(held.getEpoch());
        start("other", "target");
        commit(move);
        return String.join("; ", problems);
    }

    private void register(String node) {
        Hello.Builder hello = Hello.newBuilder()
                .setClusterId("c")
                .setNodeName(node)
                .setNodeId(node)
                .setBootId("boot")
                .setIncarnation("first");
        hello.getSpecBuilder()
                .setMemoryBytes(1L << 30)
                .addNumaBuilder()
                .addCoreIds(0)
                .setMemoryBytes(1L << 30);
        apply(Envelope.newBuilder().setRegisterNode(RegisterNode.newBuilder().setHello(hello)));
    }

    private void start(String name, String node) {
        Job.Builder job = Job.newBuilder().setName(name);
        job.getSpecBuilder()
                .setMovable(true)
                .addGroupsBuilder()
                .setName("g")
                .setCount(1)
                .addCommand("run")
                .getResourcesBuilder()
                .setCpuMillicores(1_000)
                .setMemoryBytes(1L << 29);
        apply(Envelope.newBuilder()
                .setSubmitJob(SubmitJob.newBuilder()
                        .setJob(JobAdmission.admit(job.build(), Authorizer.DEFAULT_TENANT, Roles.ANONYMOUS))));
        commit(gang(name, node));
    }

    private GangPlacement.Builder gang(String name, String node) {
        Job job = state.liveJob(Authorizer.DEFAULT_TENANT, name).orElseThrow().job();
        GangPlacement.Builder gang = GangPlacement.newBuilder()
                .setJobUid(job.getUid())
                .setGeneration(job.getGeneration())
                .setAttempt(job.getStatus().getAttempt());
        gang.addPlacementsBuilder()
                .setGroup("g")
                .setNode(node)
                .setNodeEpoch(state.node(node).orElseThrow().node().getStatus().getEpoch())
                .getClaimBuilder()
                .setMemoryBytes(1L << 29)
                .addCoresBuilder()
                .setMilli(1_000);
        return gang;
    }

    private void commit(GangPlacement.Builder gang) {
        apply(Envelope.newBuilder()
                .setCommitPlan(CommitPlan.newBuilder()
                        .setPlan(Plan.newBuilder()
                                .setScheduler(Names.SCHEDULER_DEFAULT)
                                .setMode(PlanMode.PLAN_MODE_PER_GROUP)
                                .addGangs(gang))));
    }

    private void apply(Envelope.Builder command) {
        long index = state.revision() + 1;
        CommittedEntry entry = CommittedEntry.of(
                1,
                index,
                LogEntry.newBuilder().setTimeMillis(index).addCommands(command).build());
        Core.EntryDecision decision = core.decide(state, entry);
        state = decision.next();
        rules.add(entry, new AppliedEntry(index, index, decision.outcomes(), decision.changes()))
                .ifPresent(problems::add);
        if (decision.outcomes().get(0).getPlan().getCommittedCount() > 0
                && command.getCommitPlan().getPlan().getGangs(0).getEvictionsCount() > 0) {
            problems.add("the gang was stopped for a core that is taken");
        }
    }
}
