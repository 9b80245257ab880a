#include <mpi.h>
#include <stdio.h>

/* Each rank prints itself and the size of its world, as they count it together. With an argument, the last rank aborts instead. */
int main(int argc, char **argv) {
    int rank, size, one = 1, counted;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    if (argc > 1 && rank == size - 1) {
        MPI_Abort(MPI_COMM_WORLD, 7);
    }
    MPI_Allreduce(&one, &counted, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    printf("%d/%d\n", rank, counted);
    return MPI_Finalize();
}
