package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.example.Repository;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The unmodified code of Open OnDemand and JupyterHub, the call of XDMoD, and what an operator's scripts use. */
@Tag("workflows")
class PortalsTest extends TwoNodeSlurm {
    @Override
    boolean needsHosts() {
        return false;
    }

    @BeforeEach
    void twoPartitionsOnTheSameNodes() throws Exception {
        run("""
                admin ssctl apply -f - <<END
                jobclass: {name: batch, default: true}
                ---
                jobclass: {name: debug, maxTimeLimit: 30m}
                END
                """);
    }

    @Test
    void openOnDemandSubmitsListsAndCancels() throws Exception {
        Path source = Checkouts.of("ood_core", "/usr/bin/ruby");

        assertThat(run("timeout 300 ruby '%s' '%s'"
                        .formatted(Repository.file("testkit/src/test/workflows/with_ood_core.rb"), source)))
                .containsExactly(
                        "queued",
                        "my desktop|alice|research|debug|600|1",
                        "1|300",
                        "batch:4|debug:4",
                        "research:normal",
                        "1|2|n1|n2",
                        "completed|0.29G",
                        "completed");
    }

    @Test
    void batchspawnerStartsAndStopsAServer() throws Exception {
        Path source = Checkouts.of("batchspawner", "/usr/lib/python3/dist-packages/jupyterhub");

        assertThat(run("PYTHONPATH='%s' timeout 300 /usr/bin/python3 -B '%s'"
                        .formatted(source, Repository.file("testkit/src/test/workflows/with_batchspawner.py"))))
                .containsExactly("has a host", "None", "stopped");
    }

    @Test
    void xdmodGetsItsFields() throws Exception {
        List<String> lines = run("""
                sbatch -QW -J counted -t 5 --mem 300M --wrap true
                admin env TZ=UTC sacct --clusters surestate --allusers --parsable2 --noheader --allocations --duplicates \\
                  --format jobid,jobidraw,cluster,partition,qos,account,group,gid,user,uid,submit,eligible,start,end,\\
                elapsed,exitcode,state,nnodes,ncpus,reqcpus,reqmem,reqtres,alloctres,timelimit,nodelist,jobname \\
                  --state CANCELLED,COMPLETED,FAILED,NODE_FAIL,PREEMPTED,TIMEOUT,OUT_OF_MEMORY,REQUEUED \\
                  --starttime now-1hour --endtime now+1minute | grep counted
                """);

        assertThat(lines)
                .singleElement()
                .asString()
                .matches(
                        "(\\d+\\|){2}surestate\\|batch\\|normal\\|research\\|[-\\w]+\\|\\d+\\|alice\\|\\d+\\|([-0-9T:]{19}\\|){4}"
                                + "[0-9:]{8}\\|0:0\\|COMPLETED\\|1\\|1\\|1\\|300M\\|(billing=1,cpu=1,mem=300M,node=1\\|){2}00:05:00\\|n\\d\\|counted");
    }

    @Test
    void scontrolDrainsResumesAndShowsTheCluster() throws Exception {
        assertThat(run("""
                scontrol update NodeName=n1 State=DRAIN Reason=mine 2>&1 | grep -o PERMISSION_DENIED
                admin scontrol update NodeName=n[1,3] State=DRAIN Reason=x 2>&1 | grep -o NOT_FOUND
                admin scontrol update nodename=n2 state=drain reason='bad fan'
                sinfo -h -o '%P %l %t %N'
                sinfo -hR -o %E
                admin scontrol update NodeName=n[1-2] State=RESUME
                sinfo -h -o '%t %D'
                scontrol ping
                scontrol show reservation
                echo 'reservation: {name: work, nodes: [n1], start: "2099-01-04T08:00:00Z", duration: 2h}' | admin ssctl apply -f - >&2
                TZ=UTC scontrol -o show reservation work
                admin ssctl reservation create begun --nodes n2 --duration 1h >&2
                sinfo -h -t idle -o '%t %T %N'
                sinfo -h -t resv -o %N
                scontrol show node n2 | grep -o 'State=[A-Z+]*'
                admin ssctl reservation delete begun >&2
                """))
                .containsExactly(
                        "PERMISSION_DENIED",
                        "NOT_FOUND",
                        "batch* infinite idle n1",
                        "batch* infinite drain n2",
                        "debug 30:00 idle n1",
                        "debug 30:00 drain n2",
                        "bad fan",
                        "idle 2",
                        "Slurmctld(primary) at s1 is UP",
                        "No reservations in the system",
                        "ReservationName=work StartTime=2099-01-04T08:00:00 EndTime=2099-01-04T10:00:00 Duration=02:00:00 Nodes=n1 "
                                + "NodeCnt=1 PartitionName=(null) Flags=MAINT,SPEC_NODES Users=(null) Accounts=(null) State=INACTIVE",
                        "idle idle n1",
                        "resv reserved n2",
                        "n2",
                        "State=IDLE+RESERVED");
    }
}
