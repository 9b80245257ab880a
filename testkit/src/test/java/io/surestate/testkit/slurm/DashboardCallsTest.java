package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What exporters and dashboards ask of Slurm's commands, on two nodes. */
class DashboardCallsTest extends TwoNodeSlurm {
    @Override
    boolean needsHosts() {
        return false;
    }

    @Test
    void theFiguresAreThoseOfTheJobsAndNodes() throws Exception {
        assertThat(run("""
                admin ssctl consumables set licenses/solver 4 >&2
                sbatch -QW --wrap true; sbatch -QW --wrap false || scancel $(sbatch --parsable -H --wrap true)
                sbatch -QH --wrap true
                id=$(sbatch --parsable -w n2 -L solver:3 --wrap 'touch began; sleep 600')
                until [ -e began ]; do sleep 0.1; done
                sdiag | grep ^Jobs | tr -s ' ' | paste -sd,
                sdiag --json | grep -c '"schedule_cycle_total" : [1-9]'
                scontrol -o show licenses
                scontrol -o show jobs | grep -o 'JobState=[A-Z]*' | sort | paste -sd,
                sinfo -h -N -t allocated -o %N
                until sinfo -h -n n2 -o %O | grep -qx '[0-9]*[.][0-9][0-9]'; do sleep 0.2; done
                scontrol show node n2 | grep -c " Arch=$(uname -m) "
                sacct -B -j $id | tail -n1
                SLURM_TIME_FORMAT=%s sacct -nPX -j $id -o Submit,End | tr 0-9 9
                names() { echo $(sinfo -V | cut -d' ' -f1) $(sacct -nPX -j $id -o Cluster) $(sinfo -h -o %V); }
                names
                admin ssctl cluster queue --strict-slurm true >&2
                names | sed "s/ $(scontrol show config | awk '/^ClusterName/ && $3 != "surestate" {print $3}')/ own/g"
                """))
                .containsExactly(
                        "Jobs submitted: 5,Jobs started: 3,Jobs completed: 1,Jobs canceled: 1,Jobs failed: 1,Jobs pending: 1,Jobs running: 1",
                        "1",
                        "LicenseName=solver Total=4 Used=3 Free=1 Reserved=0 Remote=no",
                        "JobState=CANCELLED,JobState=COMPLETED,JobState=FAILED,JobState=PENDING,JobState=RUNNING",
                        "n2",
                        "1",
                        "touch began; sleep 600",
                        "9999999999|Unknown",
                        "ssctl surestate surestate",
                        "slurm own own");
    }
}
