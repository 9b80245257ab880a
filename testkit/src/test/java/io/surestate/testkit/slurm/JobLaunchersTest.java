package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.cluster.UserShell;
import io.surestate.testkit.example.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The client of dstack, the Ray template of NeMo Run, and the command lines of SkyPilot. */
@Tag("workflows")
class JobLaunchersTest extends TwoNodeSlurm {

    private static final String IMAGE = """
            mkdir -p image/bin; cp /usr/bin/busybox image/bin; image/bin/busybox --install image/bin
            mksquashfs image tiny.sqsh -quiet -no-progress
            """;

    @Override
    boolean needsHosts() {
        return false;
    }

    private static String python(String program, Path source) {
        return "timeout 300 /usr/bin/python3 -B '%s' '%s'"
                .formatted(Repository.file("testkit/src/test/workflows/" + program), source);
    }

    @Test
    void dstackSubmitsFollowsAndCancels() throws Exception {
        Path source = Checkouts.of("dstack", "/usr/bin/squashfuse");

        assertThat(run(IMAGE + python("with_dstack.py", source)))
                .containsExactly("n1:2 n2:2", "RUNNING all n1 n2", "None");
    }

    @Test
    void theRayTemplateOfNemoRunStartsItsCommand() throws Exception {
        Path source = Checkouts.of("Run", "/usr/lib/python3/dist-packages/jinja2");
        UserShell.script(Files.createDirectories(project.resolve("image/bin")).resolve("ray"), """
                [ $1 = status ] || { touch $LOG_DIR/started.$SURESTATE_NODE; exec sleep 600; }
                echo " 0.0/$((8 * $(ls $LOG_DIR/started.* | wc -l))).0 worker_units\"""");

        // The template names its nodes by their addresses, which are the same here.
        assertThat(run(IMAGE + python("with_nemo_ray.py", source) + """
                 | sed 's/^nodes=.*/nodes="n1 n2"/' >ray.sh
                sbatch -QW -t 3 --export=ALL,SSCTL_CA,SSCTL_CERT,SSCTL_KEY ray.sh || { tail job.out >&2; exit 1; }
                cat ray-job.log
                """)).containsExactly(project.toString());
    }

    @Test
    void skyPilotRunsItsTasksInAJobThatOnlySleeps() throws Exception {
        UserShell.script(project.resolve("driver"), """
                unset $(env | awk -F= '/^SLURM_/ {print $1}')
                srun --export=ALL --quiet --unbuffered --kill-on-bad-exit --jobid=$1 --job-name=sky-1 --ntasks-per-node=1 \\
                    --nodes=2 --cpus-per-task=1 --mem=0 --exclusive bash -c 'echo $SLURM_PROCID/$SLURM_NNODES $RUNTIME'""");

        assertThat(run("""
                id=$(sbatch --parsable -J sky -N2 --wait-all-nodes=1 --no-requeue --mem=1G \\
                    --wrap 'trap "srun -N2 --overlap echo cleaned; exit" TERM; sleep 600 & wait' -o job.out)
                until [ "$(squeue -h --only-job-state --jobs $id -o %T)" = RUNNING ]; do sleep 0.2; done
                RUNTIME=here srun --unbuffered --quiet --overlap --jobid=$id --nodelist=n2 --nodes=1 --ntasks=1 ./driver $id </dev/null | sort
                scancel --name sky --signal TERM --full
                while [ -n "$(squeue -h --only-job-state --jobs $id -o %T)" ]; do sleep 0.2; done
                grep cleaned job.out
                """)).containsExactly("0/2 here", "1/2 here", "cleaned", "cleaned");
    }
}
