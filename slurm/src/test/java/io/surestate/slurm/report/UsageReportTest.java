package io.surestate.slurm.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.api.v1.UsageKey;
import io.surestate.api.v1.UsageSum;
import io.surestate.slurm.ClusterName;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.SreportOption;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsageReportTest {
    private static final long HOUR = 3_600_000;
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2027-04-02T10:00+02:00[Europe/Berlin]");

    private static UsageAmounts hours(long cpu, long gpu) {
        return UsageAmounts.newBuilder()
                .setCpuMillisHeld(cpu * HOUR)
                .setDeviceMillisHeld(gpu * HOUR)
                .build();
    }

    private static UsageSum sum(String tenant, String user, long cpu, long gpu) {
        return UsageSum.newBuilder()
                .setKey(UsageKey.newBuilder().setTenant(tenant).setUser(user))
                .setAmounts(hours(cpu, gpu))
                .build();
    }

    private static List<String> report(UsageReport.Kind kind, String line) {
        ListUsageSumsResponse sums = ListUsageSumsResponse.newBuilder()
                .addAllSums(List.of(
                        sum("lab", "ada", 10, 8),
                        sum("lab-two", "bob", 5, 0),
                        sum("vision", "ada", 20, 1),
                        sum("vision", "bob", 15, 3)))
                .setCapacity(hours(100, 16))
                .setDown(hours(10, 8))
                .setSwitchedOff(hours(4, 0))
                .build();
        SlurmOptions options = SreportOption.SYNTAX.parse(List.of(line.split(" ", -1)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new UsageReport(options, ReportRequest.parse(options.operands(), NOW))
                .print(
                        kind,
                        ClusterName.DEFAULT,
                        sums,
                        Map.of("vision", "lab"),
                        new PrintStream(out, true, StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8)
                .lines()
                .map(row -> row.replace(ClusterName.DEFAULT + "|", ""))
                .toList();
    }

    @Test
    void utilizationDividesTheCapacity() {
        assertThat(report(UsageReport.Kind.UTILIZATION, "-P -t hours -T cpu,gres/gpu start=2027-03-01 end=2027-04-01"))
                .containsSubsequence(
                        "Cluster Utilization 2027-03-01T00:00:00 - 2027-03-31T23:59:59",
                        "Usage reported in TRES Hours",
                        "Cluster|TRES Name|Allocated|Down|PLND Down|Idle|Planned|Reported",
                        "cpu|50|10|4|36|0|100",
                        "gres/gpu|12|4|0|0|0|16");
        assertThat(report(UsageReport.Kind.UTILIZATION, "-nP -t percent format=al,i"))
                .containsExactly("50.00%|36.00%");
    }

    @Test
    void anAccountHasTheSumOfThoseBelowIt() {
        assertThat(report(UsageReport.Kind.ACCOUNT_BY_USER, "-nP -t hours format=account,login,used"))
                .containsExactly(
                        "root||50",
                        "lab||45",
                        "lab|ada|10",
                        "vision||35",
                        "vision|ada|20",
                        "vision|bob|15",
                        "lab-two||5",
                        "lab-two|bob|5");
        assertThat(report(UsageReport.Kind.ACCOUNT_BY_USER, "-nP accounts=vision format=account,login,used"))
                .containsExactly("vision||2100", "vision|ada|1200", "vision|bob|900");
    }

    @Test
    void topUsersAreInTheOrderOfTheFirstResource() {
        assertThat(report(UsageReport.Kind.TOP_USERS, "-nP -t hours -T gres/gpu topcount=2"))
                .containsExactly("ada||lab|gres/gpu|8", "bob||vision|gres/gpu|3");
        assertThat(report(UsageReport.Kind.TOP_USERS, "-nP -t HourPer group format=login,accounts,used"))
                .containsExactly("ada|lab, vision|30(30.00%)", "bob|lab-two, vision|20(20.00%)");
    }

    @Test
    void onlyTheReportByAccountIncludesTheAccountsBelowThoseNamed() {
        assertThat(report(UsageReport.Kind.TOP_USERS, "-nP -t hours accounts=lab topcount=-1 format=l,a,p,u"))
                .containsExactly("ada|lab||10");
        assertThat(report(UsageReport.Kind.ACCOUNT_BY_USER, "-nP accounts=lab tree format=a"))
                .containsExactly("lab", " lab", " vision", "  vision", "  vision");
        assertThatThrownBy(() -> report(UsageReport.Kind.UTILIZATION, "accounts=lab"))
                .hasMessageContaining("whole cluster");
    }

    @Test
    void thePeriodIsYesterdayOrWholeHours() {
        assertThat(ReportRequest.parse(List.of(), NOW).period()).isEqualTo("2027-04-01T00:00:00 - 2027-04-01T23:59:59");
        assertThat(ReportRequest.parse(List.of("Start=08:29", "End=09:31"), NOW).period())
                .isEqualTo("2027-04-02T08:00:00 - 2027-04-02T09:59:59");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-t days",
                "-T mem",
                "format=",
                "format=used%x",
                "topcount=0",
                "wckeys=a",
                "format=x",
                "start=soon"
            })
    void whatItCannotReportIsRefused(String line) {
        assertThatThrownBy(() -> report(UsageReport.Kind.TOP_USERS, line)).hasMessageContaining("(expected: ");
    }
}
