package io.surestate.slurm.step;

import io.surestate.api.StepProtocol;
import io.surestate.api.step.NodeSlots;
import io.surestate.api.step.OwnerProtocol;
import io.surestate.api.step.StepDemand;
import io.surestate.api.step.StepGrant;
import io.surestate.api.v1.ExecStart;
import io.surestate.client.ExecCall;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.SrunProcess;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.ExecResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Takes slots for an srun on another node than the job's first, as under ssh. The first node's agent grants them. This node's agent
 * numbers the step and ends it if srun dies, and the first asks it whether the slots are free again.
 *
 * @param here is this node
 */
record FirstNodeSlots(
        CliContext context, Connection connection, JobAllocation first, JobAllocation.Host here, SrunProcess srun)
        implements Slots {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final int SILENT_POLLS = 5;

    @Override
    public Optional<StepGrant> take(StepDemand demand, Optional<Integer> seconds) throws IOException {
        context.caller().attach();
        StepDemand delegated = new StepDemand(
                false,
                demand.leastNumber(),
                demand.parts(),
                Optional.of(new NodeSlots(here.index(), here.group(), here.task(), 0, List.of())));
        String answer = await(srun.askOwner(OwnerProtocol.PROBE) + " " + Slots.request(delegated, seconds));
        Optional<StepGrant> granted = Slots.grant(answer);
        if (granted.isEmpty()) {
            return granted;
        }
        List<NodeSlots> nodes = granted.get().nodes();
        StepDemand.Part same = new StepDemand.Part(
                List.of(new StepDemand.Need(nodes.size(), 0, 0)),
                nodes.stream()
                        .map(node -> new StepDemand.Nodes(node.node(), 1, node.group(), node.task(), 0, 0))
                        .toList());
        return Slots.ofThisNode(srun)
                .take(new StepDemand(true, demand.leastNumber(), List.of(same)), seconds)
                .map(own -> new StepGrant(own.number(), nodes, own.unfinished()));
    }

    private String await(String request) {
        ExecStart start = first.taskOn(first.hosts().get(0)).toBuilder()
                .addAllCommand(List.of(StepProtocol.STEP_PROGRAM, "ask", "owner", request))
                .build();
        try (Session session = first.connect(connection)) {
            for (int polls = 0; ; polls++) {
                String answer = ask(session, start);
                if (!answer.equals(OwnerProtocol.QUEUED)) {
                    return answer;
                }
                if (polls == SILENT_POLLS) {
                    context.err().println(StepProtocol.SLOT_WAIT_MESSAGE);
                }
                context.pause().sleep(POLL_INTERVAL);
            }
        }
    }

    /** A call that breaks counts as a wait, since it may be repeated. */
    private static String ask(Session session, ExecStart start) {
        try (ExecCall call = session.exec(start)) {
            ExecResult result = ExecResult.await(call);
            return result.exitCode() == 0 ? result.output().toStringUtf8().strip() : OwnerProtocol.QUEUED;
        } catch (SurestateException broken) {
            if (!broken.detail().getRetryable()) {
                throw broken;
            }
            return OwnerProtocol.QUEUED;
        }
    }
}
