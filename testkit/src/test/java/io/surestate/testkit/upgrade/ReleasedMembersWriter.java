package io.surestate.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** This part of {@link ReleasedDataWriter} stores the rules for members, and the private objects of one. */
record ReleasedMembersWriter(ReleasedData data, String classPath) {
    /** The cluster must run with authentication. */
    void write(ClusterLayout layout) throws IOException {
        ReleasedSsctl admin = new ReleasedSsctl(classPath, data.directory(), ReleasedData.adminEnvironment(layout));
        ReleasedSsctl member = new ReleasedSsctl(classPath, data.directory(), ReleasedData.memberEnvironment(layout));
        Instant expiry = Instant.now().plus(Duration.ofDays(3_600)).truncatedTo(ChronoUnit.DAYS);
        admin.runWithInput("""
                tenant:
                  name: speech
                  members: {groups: [speech], accounts: [jd@ad.example.org]}
                  pastUsage: [{user: alice, cpu: 4, time: "2026-12-01T00:00:00Z"}]
                ---
                access: {operators: {groups: [hpc-staff]}, jobVisibility: TENANT}
                ---
                user: {name: alice, defaultTenant: speech}
                ---
                user: {name: bob, disabled: true}
                ---
                token: {name: carol, role: MEMBER, tenant: speech, expires: "%s", sha256: "%s"}
                """.formatted(expiry, "6f".repeat(32)), "apply", "-f", "-");
        member.runWithInput("a private secret\n", "secret", "set", "own");
        member.runWithInput(
                "service: {name: own, replicas: 0, rollout: {stableAfter: 30s}, template: {command: serve, ports: [http]}}",
                "apply -f -".split(" ", -1));
        member.run("job run --name private --hold --secret own -- train".split(" ", -1));
        admin.run("--tenant speech job cancel private".split(" ", -1));
        for (String command : data.memberLists()) {
            String printed = member.run((command + " -o json").split(" ", -1));
            assertThat(printed).as(command).containsAnyOf("alice", "admin");
            Files.writeString(data.expected(command), printed);
        }
    }
}
