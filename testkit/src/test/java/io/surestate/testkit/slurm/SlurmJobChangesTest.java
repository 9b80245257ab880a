package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.slurm.job.JobColumns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Changes of elements, requeues of finished jobs and the options for waiting, through Slurm's commands on real processes. */
@Tag("slurm")
class SlurmJobChangesTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path root;

    private static SlurmSite site;

    @BeforeAll
    static void start() throws IOException {
        site = new SlurmSite(root);
        site.startNode();
    }

    @AfterAll
    static void end() {
        if (site != null) {
            site.close();
        }
    }

    private static List<String> run(String script) throws Exception {
        return site.run(Files.createTempDirectory(root, "project"), script);
    }

    @Test
    void queuedElementsAreChangedAlone() throws Exception {
        assertThat(run("""
                id=$(sbatch --parsable -H -a 0-5%1 -t 1 --wrap true)
                scontrol update JobId=${id}_[2-3] TimeLimit=7 Comment=slow
                ssctl job update "${id}_[5]" --time 9m >&2
                scontrol update job $id ArrayTaskThrottle 2
                squeue -h -r -j $id -S K -o '%K %l %k'
                scontrol show job $id | grep -o 'ArrayTaskThrottle=.'
                scontrol show job ${id}_4 | grep -c "^JobId=$id "
                next=$(sbatch --parsable -d afterok:${id}_1 --wrap true)
                scontrol update JobId=$id Dependency=afterany:$next 2>&1 | grep -o 'a cycle'
                scancel $next $id
                """))
                .containsExactly(
                        "0 1:00 (null)",
                        "1 1:00 (null)",
                        "2 7:00 slow",
                        "3 7:00 slow",
                        "4 1:00 (null)",
                        "5 9:00 (null)",
                        "ArrayTaskThrottle=2",
                        "1",
                        "a cycle");
    }

    /** The comment is a field that brief jobs lack, so a format with it gets whole summaries. */
    @Test
    void briefJobsShowWhatSummariesShow() throws Exception {
        assertThat(run("""
                runs=$(sbatch --parsable -J runs -t 90 --mem 300M -c 1 --comment why --wrap 'sleep 300')
                until squeue -h -j $runs -o %T | grep -q RUNNING; do sleep 0.5; done
                ids="$runs $(sbatch --parsable -H -J held -t 2-3 -n 2 --nice=7 --exclusive --wrap true)
                  $(sbatch --parsable -J array -a 0-5%1 -d afterok:$runs --wrap true)
                  $(sbatch --parsable -J late --begin now+1hour --deadline now+3hours -t 5 --wrap true)
                  $(ssctl job run --name plain --hold -- true)"
                same() { diff <($1 squeue -h -t $2 -n $names -o "$3") <($1 squeue -h -t $2 -n $names -o "$3|%k" | cut -d'|' -f1); }
                names=runs,held,array,late,plain all=$(sed 's/./%& /g' <<<LETTERS)
                for who in "" bob; do same "$who" PD "$all"; same "$who" R "${all//%[MLe]/}"; done
                squeue -h -t PD -n $names -o '%j %t %L'
                squeue -h -n runs -o '%j %k'
                scancel $ids
                """.replace("LETTERS", JobColumns.BRIEF_LETTERS)))
                .containsExactly(
                        "held PD 2-03:00:00", "array PD UNLIMITED", "late PD 5:00", "plain PD UNLIMITED", "runs why");
    }

    @Test
    void singletonsThatAreSubmittedTogetherRunOneAfterTheOther() throws Exception {
        assertThat(run("""
                for i in 1 2 3 4; do
                  sbatch -W -J chain -d singleton -n 1 --mem 16M --wrap 'mkdir turn && sleep 0.5 && rmdir turn && echo alone >>turns' >&2 &
                done
                                wait
                cat turns
                first=$(sbatch -W --parsable -J pair -d singleton --wrap true)
                next=$(sbatch --parsable -J pair -d singleton --wrap 'sleep 300')
                until squeue -h -j $next -o %T | grep -q RUNNING; do sleep 0.5; done
                scontrol requeue $first
                squeue -h -j $first -o %E
                scancel $first $next
                """)).containsExactly("alone", "alone", "alone", "alone", "singleton(unfulfilled)");
    }

    @Test
    void itsOwnerRequeuesAFailedJobAndThatReleasesItsDependent() throws Exception {
        assertThat(run("""
                id=$(sbatch --parsable --wrap 'test -e repaired')
                next=$(sbatch --parsable --kill-on-invalid-dep=no -d afterok:$id --wrap true)
                until squeue -h -j $next -o %r | grep -q Never; do sleep 0.5; done
                squeue -h -j $next -o %E | sed "s/$id/ID/"
                touch repaired
                bob scontrol requeue $id 2>&1 | grep -o 'belongs to alice'
                ssctl job requeue $id 2>&1 | grep -o 'has finished; add --finished'
                scontrol requeuehold State=SpecialExit $id
                squeue -h -j $id -o %T
                scontrol release $id
                ssctl job wait $next >&2
                sacct -nPXD -j $id -o State,ExitCode
                scontrol write batch_script $id - | tail -1
                """))
                .containsExactly(
                        "afterok:ID(failed)",
                        "belongs to alice",
                        "has finished; add --finished",
                        "SPECIAL_EXIT",
                        "FAILED|1:0",
                        "COMPLETED|0:0",
                        "test -e repaired");
    }

    @Test
    void aPendingJobMovesToAnotherPartitionWithinItsRules() throws Exception {
        assertThat(run("""
                cat >classes.yaml <<'END'
                jobclass: {name: main, default: true}
                ---
                jobclass: {name: brief, maxTimeLimit: 10m, perUser: {submittedJobs: 1}}
                END
                admin ssctl apply -f classes.yaml >&2
                id=$(sbatch --parsable -H -t 60 --wrap 'echo $SLURM_JOB_PARTITION >partition')
                other=$(sbatch --parsable -H -t 1 --wrap true)
                scontrol update JobId=$id Partition=brief 2>&1 | grep -o maxTimeLimit
                scontrol update JobId=$id Partition=brief TimeLimit=5
                scontrol update JobId=$other Partition=brief 2>&1 | grep -o submittedJobs
                echo n | scancel -i $id | grep -o 'partition=brief'
                printf 'release %s\\nquit\\n' $id | scontrol >&2
                ssctl job wait $id >&2
                cat partition
                scancel $other
                admin ssctl delete -f classes.yaml >&2
                """)).containsExactly("maxTimeLimit", "submittedJobs", "partition=brief", "brief");
    }
}
