package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What exporters and dashboards ask of Slurm's commands, on two nodes. */
@Tag("slurm")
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
                sdiag --json | grep -c '"schedule_cycle_total": [1-9]'
                scontrol -o show licenses
                scontrol show licenses --json | grep -o '"Used": 3'
                scontrol -o show jobs | grep -o 'JobState=[A-Z]*' | sort | paste -sd,
                sinfo -h -N -t allocated -o %N
                until sinfo -h -n n2 -o %O | grep -qx '[0-9]*[.][0-9][0-9]'; do sleep 0.2; done
                scontrol show node n2 | grep -c " Arch=$(uname -m) "
                sacct -B -j $id | tail -n1
                SLURM_TIME_FORMAT=%s sacct -nPX -j $id -o Submit,End | tr 0-9 9
                names() { echo $(ssctl --timeout 1m slurm sinfo -V | cut -d' ' -f1) $(sacct -nPX -j $id -o Cluster) $(sinfo -h -o %V); }
                names
                export SLURM_CLUSTER_NAME=$(ssctl status -o json | grep -m1 '"clusterId"' | cut -d'"' -f4)
                names | sed "s/ $SLURM_CLUSTER_NAME/ own/g"
                """))
                .containsExactly(
                        "Jobs submitted: 5,Jobs started: 3,Jobs completed: 2,Jobs canceled: 1,Jobs failed: 0,Jobs pending: 1,Jobs running: 1",
                        "1",
                        "LicenseName=solver Total=4 Used=3 Free=1 Reserved=0 Remote=no",
                        "\"Used\": 3",
                        "JobState=CANCELLED,JobState=COMPLETED,JobState=FAILED,JobState=PENDING,JobState=RUNNING",
                        "n2",
                        "1",
                        "touch began; sleep 600",
                        "9999999999|Unknown",
                        "slurm surestate surestate",
                        "slurm own own");
        assertThat(run("""
                counted() { sdiag | awk -v name=$1: '$2 == name {print $3}'; }
                submitted=$(counted submitted) completed=$(counted completed)
                sbatch -QW -a 1-3 --wrap true
                echo $(($(counted submitted) - submitted)) $(($(counted completed) - completed))
                id=$(srun -N2 sh -c 'echo $SLURM_JOB_ID' | uniq)
                sacct -nP -j $id -o TotalCPU | uniq | sed 's/^00:00:[0-9][0-9]$/00:00.000/' | tr 0-9 9
                sacct -nPX -j $id -o Comment,Constraints,Reservation,WCKey
                scontrol show node n1 | grep -o 'CfgTRES=.*'
                scontrol show partition | grep -o 'TRES=.*'
                scontrol show job $id | grep -o 'billing=[0-9]*' | uniq
                """))
                .containsExactly(
                        "3 3",
                        "99:99.999",
                        "|||",
                        "CfgTRES=cpu=2,mem=6G,billing=2",
                        "TRES=cpu=4,mem=12G,node=2,billing=4",
                        "billing=2");
    }
}
