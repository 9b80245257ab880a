package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.LoginToken;
import io.surestate.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives real Slurm a site's rules, imports them, and sends both the same submissions. The users are accounts that Debian has. */
@Tag("slurm")
class ImportedSiteTest {
    private static final String CONF = """
            AccountingStorageEnforce=associations,limits,qos
            EnforcePartLimits=ALL
            PriorityType=priority/multifactor
            PriorityWeightFairshare=1000
            DefMemPerCPU=1000
            PartitionName=batch Nodes=ALL Default=YES DefaultTime=60 MaxTime=2-0 DenyQos=high
            PartitionName=debug Nodes=ALL MaxTime=30 MaxNodes=2 QOS=ofdebug
            PartitionName=owners Nodes=ALL AllowAccounts=vision AllowQos=normal,high
            PartitionName=wide Nodes=ALL MinNodes=2 DenyAccounts=speech_lab
            """;
    private static final String RULES = """
            sacctmgr -i modify qos normal set Flags=DenyOnLimit MaxTRESPerUser=gres/gpu=3 MaxSubmitJobsPerUser=5
            sacctmgr -i add qos high Flags=DenyOnLimit MaxWall=4:00:00 MaxTRESPerJob=cpu=8 GrpJobs=2
            sacctmgr -i add qos long MaxWall=1-0 MaxTRESPerAccount=cpu=6 MinTRESPerJob=cpu=2
            sacctmgr -i add qos ofdebug MaxJobsPerUser=1
            sacctmgr -i add account science GrpTRES=gres/gpu=5 QOS=normal,long
            sacctmgr -i add account vision parent=science QOS=normal,long,high Fairshare=3
            sacctmgr -i add account speech_lab parent=science GrpTRES=cpu=12
            sacctmgr -i add account guests QOS=long
            sacctmgr -i add user daemon,bin account=vision
            sacctmgr -i add user games,man account=speech_lab
            sacctmgr -i add user daemon account=speech_lab
            sacctmgr -i add user lp account=guests
            sacctmgr -i modify user games set MaxJobs=2
            """;
    private static final List<String> USERS = List.of("daemon", "daemon", "bin", "bin", "games", "man", "lp", "news");
    private static final int SUBMISSIONS = 160;
    private static final int ROUND = 40;

    private enum Fate {
        REFUSED,
        STARTED,
        HELD_BACK
    }

    private record Outcome(Fate fate, String id, String reason) {}

    private final Random random = new Random(Long.getLong("seed", 1));

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String options() {
        return oneOf("", "", "", "", "", "", " -A vision", " -A speech_lab")
                + oneOf(
                        "",
                        "",
                        "",
                        "",
                        " -p batch",
                        " -p debug -t 20",
                        " -p debug -t 20",
                        " -p owners",
                        " -p wide",
                        oneOf(" -p gone", " -p debug"))
                + oneOf(
                        "",
                        "",
                        "",
                        "",
                        "",
                        " -q normal",
                        " -q long",
                        " -q long",
                        " -q high",
                        oneOf(" -q gone", " -q high"))
                + oneOf("", "", "", "", "", "", " -t 25", " -t 300", oneOf(" -t 1-12", " -t 3-0"))
                + oneOf("", "", "", "", " -N 2", oneOf(" -N 2", " -N 3"))
                + oneOf("", " -c 2", " -c 2", " -c 3", oneOf(" -c 5", " -c 2"))
                + oneOf("", "", " --gres gpu:1", " --gres gpu:1", oneOf(" --gres gpu:2", " --gres gpu:4"));
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void bothTreatEachSubmissionAlikeUnlessTheImportListedTheDifference(@TempDir Path site, @TempDir Path own)
            throws Exception {
        try (RealSlurm slurm = new RealSlurm(site, CONF, RULES);
                SecuredCluster cluster = new SecuredCluster(own, ClusterLayout.Timing.ofLease(Duration.ofMinutes(5)))) {
            slurm.succeed("sacctmgr dump site file=dump && sacctmgr -P show qos >qos && sshare -a -P >shares");
            admin(
                    cluster,
                    "import slurm --conf @/slurm.conf --accounts @/dump --qos @/qos --shares @/shares --into @/site"
                            .replace("@", site.toString()));
            String findings = Files.readString(site.resolve("site/not-imported.txt"));
            admin(cluster, "apply -f " + site.resolve("site"));
            try (IdleNodes nodes = new IdleNodes(cluster, 4)) {
                await().atMost(SecuredCluster.PATIENCE)
                        .until(() ->
                                admin(cluster, "slurm sinfo -h -t idle -o %D").equals(Integer.toString(nodes.count)));
                String limits = "sinfo -h -S P -o %P,%l,%D,%N";
                assertThat(admin(cluster, "slurm " + limits)).isEqualTo(slurm.succeed(limits));
                assertThat(admin(cluster, "slurm scontrol show topology"))
                        .isEqualTo("SwitchName=fake-rack-0 Level=0 LinkSpeed=1 Nodes=fake-[00000-00003]");
                compare(slurm, cluster, findings);
            }
            slurm.succeed(
                    "sacct -a -X -D -P -S now-1day -o JobID,User,Account,Partition,QOS,Submit,Eligible,Start,End,Timelimit,AllocTRES >jobs");
            assertThat(admin(
                            cluster,
                            "simulate --workload sacct:@/jobs --cluster slurm:@/slurm.conf --rules @/site"
                                    .replace("@", site.toString())))
                    .contains("partition batch", "account speech_lab")
                    .doesNotContain("not run:");
        }
    }

    private void compare(RealSlurm slurm, SecuredCluster cluster, String findings) throws Exception {
        TlsFiles host = cluster.layout.pki().issue("CN=login-1,O=login", TestPki.valid());
        Map<String, Integer> tally = new TreeMap<>();
        List<String> unlisted = new ArrayList<>();
        for (int number = 1; number <= SUBMISSIONS; number++) {
            String user = USERS.get(random.nextInt(USERS.size()));
            String options = options();
            Outcome theirs = submit(slurm, user, options);
            Outcome ours = submit(cluster, login(host, user), options);
            boolean listed =
                    excuse(options, theirs, ours).filter(findings::contains).isPresent();
            tally.merge(theirs.fate == ours.fate ? ours.fate.name() : listed ? "listed" : "unlisted", 1, Integer::sum);
            if (theirs.fate != ours.fate && !listed) {
                unlisted.add(user + options + ": " + theirs + " in Slurm, " + ours + " here");
            }
            // A job with more cores here than in Slurm must not change the fate of later ones.
            if (theirs.fate != ours.fate || getsShareOfCores(options)) {
                cancel(slurm, cluster, theirs.id, ours.id);
            }
            if (number % ROUND == 0) {
                slurm.succeed(" while [ -n \"$(squeue -h)\" ]; do squeue -h -o %i | xargs -r scancel; sleep 0.2; done");
                cancel(slurm, cluster, "", admin(cluster, "slurm squeue -h -o %i"));
            }
        }
        System.out.println("outcomes of " + SUBMISSIONS + " submissions: " + tally);
        assertThat(unlisted).isEmpty();
        assertThat(Stream.of(Fate.values()).map(fate -> tally.getOrDefault(fate.name(), 0)))
                .allMatch(count -> count >= 10);
    }

    private static boolean getsShareOfCores(String options) {
        return options.contains("--gres") && !options.contains(" -c ");
    }

    /** The finding that would explain why the two outcomes differ. */
    private static Optional<String> excuse(String options, Outcome theirs, Outcome ours) {
        if (theirs.fate == Fate.HELD_BACK && ours.fate == Fate.REFUSED && ours.reason.contains("of class long)")) {
            return Optional.of("QOS long: denyonlimit=no");
        }
        if (theirs.reason.equals("AssocMaxJobsLimit")) {
            return Optional.of("user games in speech-lab: maxjobs=2");
        }
        if (getsShareOfCores(options) && theirs.fate == Fate.STARTED && ours.fate == Fate.HELD_BACK) {
            return Optional.of("cluster: defcpupergpu=NONE");
        }
        return Optional.of("partition debug: defaulttime=NONE")
                .filter(any -> theirs.reason.contains("partition configuration")
                        && options.contains("debug")
                        && !options.contains("-t"));
    }

    private static void cancel(RealSlurm slurm, SecuredCluster cluster, String theirs, String ours) {
        if (!theirs.isEmpty()) {
            slurm.succeed("scancel %1$s; while [ -n \"$(squeue -h -j %1$s)\" ]; do sleep 0.2; done".formatted(theirs));
        }
        for (String line :
                admin(cluster, "slurm squeue -h -O JobID:0/,Account:0").lines().toList()) {
            String[] job = line.split("/", -1);
            if (ours.lines().anyMatch(job[0]::equals)) {
                admin(cluster, "--tenant " + job[1] + " job cancel " + job[0]);
            }
        }
        await().atMost(SecuredCluster.PATIENCE)
                .until(() -> admin(cluster, "slurm squeue -h -o %i")
                        .lines()
                        .noneMatch(ours.lines().toList()::contains));
    }

    private static String login(TlsFiles host, String user) throws GeneralSecurityException {
        return LoginToken.issue(
                user,
                List.of(user),
                Instant.now().plus(LoginToken.LIFETIME),
                CertifiedKey.read(host.cert(), host.key()));
    }

    private static String admin(SecuredCluster cluster, String line) {
        SecuredCluster.Result result = cluster.ssctl(cluster.bootstrapToken, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out().strip();
    }

    private static Outcome submit(RealSlurm slurm, String user, String options) {
        RealSlurm.Result sent = slurm.run(
                "setpriv --reuid %s --regid nogroup --clear-groups sbatch --parsable -D / -o /dev/null%s --wrap 'exec sleep 3600'"
                        .formatted(user, options));
        if (sent.exitCode() != 0) {
            return new Outcome(Fate.REFUSED, "", sent.output());
        }
        String id = sent.output().lines().reduce((earlier, last) -> last).orElseThrow();
        String state = await().atMost(SecuredCluster.PATIENCE)
                .until(
                        () -> slurm.succeed("squeue -h -o %t,%r -j " + id),
                        text -> !text.matches("PD,(None|Priority|Resources)"));
        return new Outcome(
                state.startsWith("R,") ? Fate.STARTED : Fate.HELD_BACK, id, state.substring(state.indexOf(',') + 1));
    }

    private static Outcome submit(SecuredCluster cluster, String token, String options) {
        SecuredCluster.Result sent =
                cluster.ssctl(token, "slurm sbatch --parsable -o /dev/null" + options + " --wrap true");
        if (sent.exitCode() != 0) {
            return new Outcome(Fate.REFUSED, "", sent.err().strip());
        }
        String id = sent.out().strip();
        String tenant = admin(cluster, "slurm squeue -h -o %a -j " + id);
        String code = await().atMost(SecuredCluster.PATIENCE)
                .until(
                        () -> {
                            JsonNode job = new ObjectMapper()
                                    .readTree(admin(cluster, "--tenant " + tenant + " job get -o json " + id));
                            return job.at("/waitReason/code").asText();
                        },
                        text -> !text.matches("|QUEUED"));
        return new Outcome(code.equals("TASKS_STARTING") ? Fate.STARTED : Fate.HELD_BACK, id, code);
    }
}
