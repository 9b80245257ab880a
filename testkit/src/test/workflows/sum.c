#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* Debian's MPICH 4.0 sometimes deadlocks in MPI_Finalize (pmodels/mpich#6596), so only its PMI calls are made. */
static int finalize(void) {
#if defined(MPICH_NUMVERSION) && MPICH_NUMVERSION < 40100000
    if (getenv("PMI_FD")) {
        int pmi = atoi(getenv("PMI_FD"));
        char reply[1024];
        fflush(stdout);
        _exit(dprintf(pmi, "cmd=barrier_in\n") <= 0 || read(pmi, reply, sizeof reply) <= 0
              || dprintf(pmi, "cmd=finalize\n") <= 0 || read(pmi, reply, sizeof reply) <= 0);
    }
#endif
    return MPI_Finalize();
}

int main(int argc, char **argv) {
    int rank, total;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Allreduce(&rank, &total, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    printf("%d %d\n", rank, total);
    return finalize();
}
