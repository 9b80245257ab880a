package io.surestate.server.subsystem.secret;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.StoredOutput;
import io.surestate.api.v1.TaskReport;
import java.util.Optional;

/** Encrypts the output that jobs keep, because a task may have printed a secret. A cluster without keys has no secrets. Does not block. */
record OutputEncryption(KeyFile keyFile, JobKeys keys) {
    /** Returns the report as the log may hold it. If the key file has never been readable, the output is left out. */
    TaskReport encrypt(TaskReport report) {
        if (!report.hasOutputTail() || !keyFile.isConfigured()) {
            return report;
        }
        TaskReport.Builder stored = report.toBuilder().clearOutputTail();
        keyFile.keys()
                .map(Keyring::primaryJobKey)
                .ifPresent(key -> stored.getOutputTailBuilder()
                        .setEncryptionKeyId(key.id())
                        .setData(key.encrypt(
                                contextOf(report.getTask().getJobUid()),
                                "",
                                report.getOutputTail().getData().toByteArray())));
        return stored.build();
    }

    /** Returns nothing if this server lacks the key. */
    Optional<ByteString> decrypt(JobEvent event) {
        StoredOutput tail = event.getOutputTail();
        return tail.getEncryptionKeyId().isEmpty()
                ? Optional.of(tail.getData())
                : keys.find(tail.getEncryptionKeyId())
                        .flatMap(key -> key.decrypt(contextOf(event.getJobUid()), tail.getData()))
                        .map(ByteString::copyFrom);
    }

    private static String contextOf(String jobUid) {
        return "output of " + jobUid;
    }
}
