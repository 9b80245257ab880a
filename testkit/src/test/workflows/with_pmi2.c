/* Each rank prints its number, the size, the next rank's value, and what the first rank of its node has published. */
#include <slurm/pmi2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CHECK(call) if ((call) != PMI2_SUCCESS) { fprintf(stderr, "failed: %s\n", #call); return 1; }

int main(void) {
    int spawned, size, rank, application, length, found;
    char job[64], key[32], value[64], next[64], shared[64], mapping[256];
    CHECK(PMI2_Init(&spawned, &size, &rank, &application));
    CHECK(PMI2_Job_GetId(job, sizeof job));
    snprintf(key, sizeof key, "key-%d", rank);
    snprintf(value, sizeof value, "from %d%%", rank);
    CHECK(PMI2_KVS_Put(key, value));
    CHECK(PMI2_KVS_Fence());
    snprintf(key, sizeof key, "key-%d", (rank + 1) % size);
    CHECK(PMI2_KVS_Get(job, PMI2_ID_NULL, key, next, sizeof next, &length));
    if (strcmp(getenv("SLURM_LOCALID"), "0") == 0) {
        CHECK(PMI2_Info_PutNodeAttr("first", value));
    }
    CHECK(PMI2_Info_GetNodeAttr("first", shared, sizeof shared, &found, 1));
    CHECK(PMI2_Info_GetJobAttr("PMI_process_mapping", mapping, sizeof mapping, &found));
    printf("%d of %d, %s, %s, %s\n", rank, size, next, shared, mapping);
    return PMI2_Finalize();
}
