package io.surestate.server.subsystem.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.SlurmMail;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Notification;
import io.surestate.api.v1.NotifyOn;
import io.surestate.api.v1.WebhookDelivery;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MailTest {
    private static final MailConfig CONFIG = new MailConfig(
            Path.of("/usr/sbin/sendmail"), "hpc@example.org", null, "example.org", List.of("Lab.example"));

    private static List<String> admitted(Optional<MailConfig> config, String recipients) {
        Job.Builder job = Job.newBuilder().setPrincipal("alice");
        job.getSpecBuilder()
                .addAnnotationsBuilder()
                .setKey(SlurmMail.ANNOTATION)
                .setValue(SlurmMail.request(Set.of(NotifyOn.NOTIFY_ON_FAIL), recipients));
        JobSpec spec = new NotifyAdmission(new Destinations(WebhookConfig.NONE, config))
                .admit(job.build())
                .getSpec();
        assertThat(spec.getAnnotationsList()).isEmpty();
        assertThat(spec.getNotifyList()).allMatch(one -> one.getEventsList().equals(List.of(NotifyOn.NOTIFY_ON_FAIL)));
        return spec.getNotifyList().stream().map(Notification::getUrl).toList();
    }

    @Test
    void theUserIsTheDefaultRecipientAndOtherDomainsAreLeftOut() {
        assertThat(admitted(Optional.of(CONFIG), "")).containsExactly("mailto:alice@example.org");
        assertThat(admitted(Optional.of(CONFIG), "bob,eve@elsewhere.example,cy+x@LAB.example"))
                .containsExactly("mailto:bob@example.org", "mailto:cy+x@LAB.example");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ada", "oidc:ada", "campus:ada@example.org", "portal:hub:ada", "portal:oidc:hub:ada"})
    void theUserIsThePersonInThePrincipal(String principal) {
        Job.Builder job = Job.newBuilder().setPrincipal(principal);
        job.getSpecBuilder().addNotifyBuilder().setUrl("mailto:");

        assertThat(new NotifyAdmission(new Destinations(WebhookConfig.NONE, Optional.of(CONFIG)))
                        .admit(job.build())
                        .getSpec()
                        .getNotify(0)
                        .getUrl())
                .isEqualTo("mailto:ada@example.org");
    }

    @Test
    void aScriptRunsWhereNoMailIsSent() {
        assertThat(admitted(Optional.empty(), "bob")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-oQ/tmp",
                "a\nBcc: eve",
                "a b",
                "|sh",
                "/etc/passwd",
                "a@b@example.org",
                "a%b.example",
                "a?cc=b",
                "a,b",
                "<a>"
            })
    void anAddressIsNoOptionHeaderOrRoute(String recipient) {
        assertThat(CONFIG.allowed(recipient)).isEmpty();
    }

    @Test
    void theProgramGetsTheMessageWithUsersTextOnlyInItsBody(@TempDir Path directory) throws IOException {
        Path program =
                Files.writeString(directory.resolve("send mail"), "#!/bin/sh\n{ echo \"$*\"; cat; } >\"$0.out\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        MailConfig config = new MailConfig(program, "hpc@example.org", null, null, null);
        URI to = config.allowed("o'hara@example.org").orElseThrow();
        WebhookDelivery delivery = WebhookDelivery.newBuilder()
                .setName("000000000000002a-000000-0-end")
                .setJobUid("000000000000002a-000000")
                .setJob("train")
                .setEvent("FAILED")
                .setReason("größer\r\nBcc: eve\n.\n$(id)" + "x".repeat(2_000))
                .build();

        assertThat(Mail.send(config, to, Mail.message(config, "lab", to, delivery))
                        .isDelivered())
                .isTrue();

        String[] parts = Files.readString(directory.resolve("send mail.out")).split("\n\n", 2);
        assertThat(parts[0].lines())
                .startsWith("-i -- o'hara@example.org")
                .contains("Subject: Job 42 failed on lab", "Date: Thu, 1 Jan 1970 00:00:00 +0000");
        assertThat(parts[0]).doesNotContain("train", "eve");
        assertThat(parts[1]).contains("Reason: größer  Bcc: eve . $(id)x");
        assertThat(parts[1].lines()).allMatch(line -> line.length() < 250);

        Mail.send(new MailConfig(program, "hpc@example.org", "bounces@example.org", null, null), to, "");
        assertThat(directory.resolve("send mail.out")).hasContent("-i -f bounces@example.org -- o'hara@example.org");
    }

    @Test
    void aFailureOfTheProgramIsNoDelivery() {
        MailConfig config = new MailConfig(Path.of("/bin/false"), "hpc@example.org", null, null, null);

        assertThatThrownBy(() -> Mail.send(config, URI.create("mailto:bob"), "text"))
                .hasMessageContaining("exit code 1");
    }
}
