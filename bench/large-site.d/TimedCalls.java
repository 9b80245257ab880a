import io.grpc.MethodDescriptor;
import io.surestate.api.v1.*;
import io.surestate.client.ClusterClient;
import io.surestate.client.Endpoint;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.IntConsumer;

/** Calls the server in its argument through the Java client, and prints the name and the seconds of each call. */
public class TimedCalls {
    private static final int CALLS = 5;
    private static ClusterClient client;

    public static void main(String[] args) {
        try (ClusterClient opened = new ClusterClient(Endpoint.parseList(args[0]), new SecureRandom())) {
            client = opened;
            time("GetStatus", _ -> call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance()));
            time("SubmitJob", n -> call(JobsGrpc.getSubmitJobMethod(), submission("java-" + n)));
            time("GetJob", n -> call(JobsGrpc.getGetJobMethod(), GetJobRequest.newBuilder().setJob("java-" + n).build()));
            time("ListJobs", _ -> call(JobsGrpc.getListJobsMethod(), ListJobsRequest.getDefaultInstance()));
            time("ListNodes", _ -> call(NodesGrpc.getListNodesMethod(), ListNodesRequest.getDefaultInstance()));
            time("CancelJob", n -> call(JobsGrpc.getCancelJobMethod(), CancelJobRequest.newBuilder().setJob("java-" + n).build()));
        }
    }

    private static SubmitJobRequest submission(String name) {
        TaskGroup.Builder group = TaskGroup.newBuilder().setName("main").setCount(1).addCommand("true");
        JobSpec.Builder spec = JobSpec.newBuilder().setHeld(true).addGroups(group);
        return SubmitJobRequest.newBuilder().setJob(Job.newBuilder().setName(name).setSpec(spec)).build();
    }

    private static <Q> void call(MethodDescriptor<Q, ?> method, Q request) {
        client.call(method, request, Duration.ofMinutes(1));
    }

    private static void time(String name, IntConsumer call) {
        System.out.print(name);
        for (int n = 0; n < CALLS; n++) {
            long began = System.nanoTime();
            call.accept(n);
            System.out.print(" " + (System.nanoTime() - began) / 1e9);
        }
        System.out.println();
    }
}
