/* LD_PRELOAD library: shifts the wall clock. The file WALL_CLOCK holds two 64-bit numbers: the seconds to add, and a count
 * of the reads that were shifted. Monotonic clocks are unchanged, and so is a process that cannot open the file. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static volatile struct { int64_t seconds, reads; } *shift;

__attribute__((constructor)) static void map_file(void) {
    const char *path = getenv("WALL_CLOCK");
    int file = path ? open(path, O_RDWR) : -1;
    if (file < 0) return;
    shift = mmap(NULL, sizeof *shift, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (shift == MAP_FAILED) abort();
    close(file);
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    static int (*real)(clockid_t, struct timespec *);
    if (!real) real = dlsym(RTLD_NEXT, "clock_gettime");
    int result = real(clock, time);
    if (result == 0 && clock == CLOCK_REALTIME && shift && shift->seconds) {
        time->tv_sec += shift->seconds;
        shift->reads++;
    }
    return result;
}
