package io.surestate.agent.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.Names;
import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.TaskGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccountMappingTest {
    private final AccountMapping mapping = new AccountMapping(
            Map.of("oidc:a@b.c", "daemon", "admin", "root", "gone", "no-such-account"),
            Map.of("ml", "nobody", "ops", "root"),
            "");

    @Test
    void prefersThePrincipalsEntryToTheTenants() throws IOException {
        assertThat(mapping.resolve("oidc:a@b.c", "ml", "daemon").name()).isEqualTo("daemon");
        assertThat(mapping.resolve("bob", "ml", "").name()).isEqualTo("nobody");
        assertThatThrownBy(() -> mapping.resolve("gone", "ml", "")).hasMessageContaining("no-such-account");
    }

    @Test
    void aUnixLoginNeverGetsTheAccountThatIsMappedToItsNameOrTenant() throws IOException {
        DesiredTask task =
                DesiredTask.newBuilder().setPrincipal("admin").setTenant("ml").build();

        assertThat(mapping.resolve(task).uid()).isZero();
        assertThatThrownBy(() -> mapping.resolve(task.toBuilder().setLogin(true).build()))
                .isInstanceOf(TaskDeniedException.class);
    }

    @Test
    void thePeopleOfAPortalGetItsAccountAndNeverTheMappingOfTheirName() throws IOException {
        AccountMapping portals = new AccountMapping(
                Map.of("admin", "root", "hub", "daemon", "portal:hub:bob", "nobody", "portal:lab:*", "*"),
                Map.of("ml", "nobody"),
                "");

        assertThat(portals.resolve("portal:hub:admin", "ml", "").name()).isEqualTo("daemon");
        assertThat(portals.resolve("portal:hub:bob", "ml", "").name()).isEqualTo("nobody");
        assertThat(portals.resolve("portal:other:admin", "ml", "").name()).isEqualTo("nobody");
        for (String principal : List.of("portal:lab:admin", "portal:lab:hub", "portal:lab:root", "portal:lab:daemon")) {
            assertThatThrownBy(() -> portals.resolve(principal, "ml", "")).isInstanceOf(TaskDeniedException.class);
        }
        assertThatThrownBy(() -> portals.resolve("portal:hub:ann", "ml", "nobody"))
                .isInstanceOf(TaskDeniedException.class);
    }

    @Test
    void grantsRootOnlyToANamedPrincipal() throws IOException {
        assertThat(mapping.resolve("admin", "ops", "").uid()).isZero();
        assertThatThrownBy(() -> mapping.resolve("bob", "ops", "")).isInstanceOf(TaskDeniedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "daemon", "nobody", "0", "1000", "--help", "oidc:root", "no-such-account"})
    void neverFallsBackToASystemAccount(String principal) {
        assertThatThrownBy(() -> mapping.resolve(principal, "default", ""))
                .isInstanceOf(TaskDeniedException.class)
                .hasMessageContaining("drivers.accounts");
    }

    @Test
    void fallsBackToTheOrdinaryAccountOfTheSameName() throws IOException {
        assertThat(new Account("a", 50_000, 100, List.of(100L), "/").isOrdinary())
                .isTrue();
        assertThat(new Account("a", 50_000, 100, List.of(100L, 0L), "/").isOrdinary())
                .isFalse();
        Optional<String> name = Files.readAllLines(Path.of("/etc/passwd")).stream()
                .filter(line -> line.matches("[^:]+:x:1\\d{3}:1.*"))
                .map(line -> line.split(":", -1)[0])
                .findFirst();
        assumeTrue(name.isPresent(), "this machine has no ordinary account");
        assertThat(new AccountMapping(Map.of(), Map.of(), "")
                        .resolve(name.get(), "default", "")
                        .name())
                .isEqualTo(name.get());

        AccountMapping granted = new AccountMapping(Map.of("portal:lab:*", "*"), Map.of(), "");
        assertThat(granted.resolve("portal:lab:" + name.get(), "default", "").name())
                .isEqualTo(name.get());
        assertThatThrownBy(() -> granted.resolve("portal:hub:" + name.get(), "default", ""))
                .isInstanceOf(TaskDeniedException.class);
    }

    @ParameterizedTest
    @CsvSource({"2001:3000,3000", "2001:0,100", "2002:3000,100", "2001:proj,100", "2001:99999999999999999999,100"})
    void takesTheSubmittersGroupOnlyForTheSameUidAndAMember(String ids, long gid) {
        TaskGroup.Builder group = TaskGroup.newBuilder();
        group.addEnvBuilder().setName(SubmitterIds.VARIABLE).setValue(ids);
        assertThat(new Account("a", 2_001, 100, List.of(100L, 3_000L), "/")
                        .withRequestedGroup(group.build())
                        .ids())
                .isEqualTo("2001 " + gid + " 100 3000");
    }

    @Test
    void aNameOfDigitsIsNoUid() throws IOException {
        assertThat(Account.find("0")).isEmpty();
        assertThatThrownBy(() -> new AccountMapping(Map.of("alice", "1"), Map.of(), "").resolve("alice", "ml", ""))
                .hasMessageContaining("an account of this node");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jd@ad.example.org", "470011", "JDoe", "AD\\jd", "AD+jd", "Jo O'Neil", "host$"})
    void acceptsTheNamesOfDirectories(String name) {
        assertThat(Names.accountProblem("user", name)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-x", "+0", "..", "a/b", "a:b", "a,b", "a\nb", " a", "a "})
    void refusesNamesThatAreOptionsPathsOrLists(String name) {
        assertThat(Names.accountProblem("user", name)).isPresent();
    }

    @Test
    void anUnprivilegedAgentLendsItsAccountOnlyByMapping() throws IOException {
        AccountMapping own = new AccountMapping(Map.of("alice", "daemon", "bob", "nobody"), Map.of(), "daemon");
        assertThat(own.resolve("alice", "default", "").name()).isEqualTo("daemon");
        for (String principal : List.of("bob", "daemon")) {
            assertThatThrownBy(() -> own.resolve(principal, "default", "")).hasMessageContaining("mapped to daemon");
        }
    }
}
