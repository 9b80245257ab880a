package io.surestate.server.access.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Tokens;
import io.surestate.api.v1.AuditRecord;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.ListAuditRecordsRequest;
import io.surestate.server.api.Permission;
import io.surestate.server.error.Refused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    private static final long BYTES = 1 << 20;

    @TempDir
    Path directory;

    private AuditLog open() {
        return new AuditLog(directory, BYTES, "s1", System::currentTimeMillis);
    }

    private static AuditRecord.Builder by(String principal, Object target) {
        return AuditRecord.newBuilder().setPrincipal(principal).setTarget(target.toString());
    }

    private static List<AuditRecord> search(AuditLog log, String principal) {
        return log.search(ListAuditRecordsRequest.newBuilder()
                .setUntilMillis(Long.MAX_VALUE)
                .setPrincipal(principal)
                .setLimit(2)
                .build());
    }

    @Test
    void theExecsOfStepsDisplaceNoOtherRecord() {
        AuditLog log = open();
        log.add(Category.WORKLOAD, by("alice", "job"));
        log.add(Category.UNAUTHENTICATED, by("alice", "refusal"));
        Identity job = Identity.newBuilder()
                .setPrincipal("bob")
                .setMethod(AuthMethod.AUTH_METHOD_JOB)
                .build();
        for (int i = 1; i < AuditLog.QUEUED_MAX / 2; i++) {
            new CallAudit(log, Permission.EXEC, "Exec", "10.0.0.1", "")
                    .failed(Refused.of(ErrorCode.ERROR_CODE_NOT_LEADER, "").detail());
            CallAudit call = new CallAudit(log, Permission.EXEC, "Exec", "a long source ".repeat(10), "");
            call.identified(job, false);
            call.streamOpened();
        }

        assertThat(search(log, "alice")).hasSize(2);
        assertThat(search(log, "bob")).isNotEmpty();
    }

    @Test
    void aFloodOfRefusalsStaysInItsShare() throws IOException {
        AuditLog log = open();
        log.add(Category.ADMINISTRATION, by("admin", "kept"));
        for (int i = 0; i < AuditLog.QUEUED_MAX + 7; i++) {
            log.add(Category.REFUSED, by("flood", i));
        }
        assertThat(search(log, "admin")).extracting(AuditRecord::getTarget).containsExactly("kept");
        assertThat(search(log, "flood")).extracting(AuditRecord::getTarget).containsExactly("19997", "19998", "19999");
        assertThat(search(log, "")).extracting(AuditRecord::getReason).contains("7 audit records could not be written");
        try (Stream<Path> files = Files.list(directory.resolve("refused"))) {
            assertThat(files.mapToLong(file -> file.toFile().length()).sum()).isBetween(BYTES / 20, BYTES / 10);
        }
    }

    @Test
    void failedCallsDisplaceNoChangeEvenOfTheSameUser() {
        AuditLog log = open();
        log.add(Category.WORKLOAD, by("bob", "change"));
        for (int i = 1; i < AuditLog.QUEUED_MAX / 2; i++) {
            CallAudit call = new CallAudit(log, Permission.CANCEL, "CancelJob", "a long source ".repeat(10), "");
            call.identified(Identity.newBuilder().setPrincipal("bob").build(), false);
            call.admitted();
            call.failed(Refused.of(ErrorCode.ERROR_CODE_NOT_FOUND, "").detail());
        }
        log.add(Category.WORKLOAD, by("bob", "later"));
        log.flush();

        assertThat(search(log, "bob")).extracting(AuditRecord::getTarget).containsSequence("change", "later");
    }

    @Test
    void aBusyUserDisplacesNoRecordOfAnother() {
        AuditLog log = open();
        log.add(Category.WORKLOAD, by("alice", "before"));
        for (int i = 1; i < AuditLog.QUEUED_MAX / 2; i++) {
            log.add(Category.WORKLOAD, by("bob", "a long target ".repeat(10) + i));
        }
        log.add(Category.WORKLOAD, by("alice", "after"));

        assertThat(search(log, "alice")).extracting(AuditRecord::getTarget).containsExactly("before", "after");
        assertThat(search(log, "bob").getLast().getTarget()).endsWith(" 9999");
    }

    @Test
    void aTornRecordHidesNothingBeforeOrAfterIt() throws IOException {
        AuditLog log = open();
        log.add(Category.WORKLOAD, by("alice", "before"));
        log.flush();
        Files.write(directory.resolve("workload/000000000001"), new byte[] {0, 0, 100, 8}, StandardOpenOption.APPEND);
        log = open();
        log.add(Category.WORKLOAD, by("alice", "after"));
        assertThat(search(log, "")).extracting(AuditRecord::getTarget).containsExactly("before", "after");
    }

    @Test
    void recordsHoldNoTokensOrTerminalCodes() {
        AuditLog log = open();
        CallAudit call = new CallAudit(log, Permission.JOBS, "CancelJob", "10.0.0.1", "");
        call.received(CancelJobRequest.newBuilder()
                .setJob("\033[2J\n" + Tokens.generate())
                .build());
        call.abandoned();
        assertThat(search(log, "")).extracting(AuditRecord::getTarget).containsExactly("?[2J?[secret]");
    }
}
