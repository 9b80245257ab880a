package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.surestate.server.api.Permission;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls every RPC that a server offers as every role, and compares the result with the table in the manual. */
@Tag("safety")
class RolesTest {
    private static final List<String> ROLES = List.of(
            "admin",
            "operator",
            "scheduler",
            "user",
            "member",
            "viewer",
            "agent",
            "server",
            "login",
            "metrics",
            "portal",
            "router");

    @Test
    void everyRpcAllowsTheRolesThatTheManualStates(@TempDir Path directory) throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(directory)) {
            cluster.token("ready --role viewer");
            int server = cluster.follower();
            Channel anonymous = cluster.channel(server, "");
            List<Channel> callers = ROLES.stream()
                    .map(role -> cluster.channel(
                            server, "CN=" + role + (role.matches("user|member|portal") ? ",OU=t" : "") + ",O=" + role))
                    .toList();
            StringBuilder table = new StringBuilder(
                    "| RPC | " + String.join(" | ", ROLES) + " |\n" + "|---".repeat(ROLES.size() + 1) + "|\n");
            for (MethodDescriptor<?, ?> method : cluster.servers.server(server).methods()) {
                String name = method.getFullMethodName().replaceAll(".*\\.", "");
                assertThat(Permission.of(method)).as("rule for " + name).isNotEqualTo(Permission.NONE);
                assertThat(callEmpty(anonymous, method)).as(name).isEqualTo(Status.Code.UNAUTHENTICATED);
                table.append("| ").append(name).append(" |");
                for (Channel caller : callers) {
                    Status.Code code = callEmpty(caller, method);
                    assertThat(code)
                            .as(name)
                            .isNotIn(Status.Code.UNAUTHENTICATED, Status.Code.INTERNAL, Status.Code.UNKNOWN);
                    table.append(code == Status.Code.PERMISSION_DENIED ? " |" : " yes |");
                }
                table.append("\n");
            }
            System.out.print(table);
            assertThat(Files.readString(Repository.file("docs/reference/roles.md")))
                    .endsWith(table.toString());
        }
    }

    private static <Q, R> Status.Code callEmpty(Channel channel, MethodDescriptor<Q, R> method) {
        MethodDescriptor.Marshaller<Empty> empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return SecuredCluster.call(channel, method.toBuilder(empty, empty).build(), Empty.getDefaultInstance())
                .getCode();
    }
}
