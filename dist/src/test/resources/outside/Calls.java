import io.surestate.api.v1.*;
import io.surestate.client.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;

/** Submits a job over TLS, sees it in a watch, and reads a refusal. Arguments: the server, the cluster's directory, a job name. */
public class Calls {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    static String run(String... args) throws Exception {
        String token = Files.readString(Path.of(args[1], "admin.token")).strip();
        Credentials credentials = Credentials.tls(Path.of(args[1], "ca.pem")).withToken(() -> token);
        try (var client = new ClusterClient(Endpoint.parseList(args[0]), new SecureRandom(), credentials);
                var watch = new ResumingWatch(client, WatchRequest.newBuilder().setInitialList(true).build(), PATIENCE)) {
            watch.next().orElseThrow();
            var request = SubmitJobRequest.newBuilder().setAllowFuture(true);
            request.getJobBuilder().setName(args[2]).getSpecBuilder().addGroupsBuilder().setName("main").setCount(1).addCommand("true");
            String uid = client.call(JobsGrpc.getSubmitJobMethod(), request.build(), PATIENCE).getJob().getUid();
            while (watch.next().orElseThrow().events().stream().noneMatch(event -> event.getJob().getUid().equals(uid))) {}
            try {
                client.call(JobsGrpc.getGetJobMethod(), GetJobRequest.newBuilder().setJob("absent").build(), PATIENCE);
                return "no refusal";
            } catch (SurestateException refused) {
                return "watched " + args[2] + ", then " + refused.code() + "; " + stranger(args, credentials);
            }
        }
    }

    /** Netty 4.1 and 4.2 have different defaults for the check of a host name. The certificate does not cover this name of the server. */
    private static String stranger(String[] args, Credentials credentials) {
        var servers = Endpoint.parseList(args[0].replace("127.0.0.1", "stranger"));
        try (var client = new ClusterClient(servers, new SecureRandom(), credentials)) {
            client.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance(), Duration.ofSeconds(5));
            return "trusted a stranger";
        } catch (SurestateException refused) {
            return refused.getMessage();
        }
    }

    public static void main(String[] args) throws Exception {
        System.out.println(run(args));
    }
}
