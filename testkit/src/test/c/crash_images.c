/*
 * Preloaded into a server by SnapshotCrashTest. Before each file operation on a snapshot, and before a log file is deleted, it stops
 * the process and copies CRASH_DATA to CRASH_IMAGES/NUMBER: what kill -9 at that moment would leave.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name)) dlsym(RTLD_NEXT, #name))

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int images;

/* The programs that start the server, such as env, must pass the library on. */
__attribute__((constructor)) static void keep_out_of_children(void) {
  if (strcmp(program_invocation_short_name, "java") == 0) unsetenv("LD_PRELOAD");
}

static void image(void) {
  char command[512];
  pthread_mutex_lock(&lock);
  snprintf(command, sizeof command,
           "to=\"$CRASH_IMAGES/%05d\"; mkdir \"$to.part\"; kill -STOP $PPID;"
           "while grep -qs '^State:.[RSD]' /proc/$PPID/task/*/status; do :; done;"
           "cp -a \"$CRASH_DATA/identity\" \"$CRASH_DATA/raft\" \"$to.part\" && mv \"$to.part\" \"$to\"; kill -CONT $PPID",
           ++images);
  if (system(command) == -1) abort();
  pthread_mutex_unlock(&lock);
}

static void before(const char *path) {
  if (strstr(path, "/raft/incoming/") || strstr(path, "/raft/snapshots")) image();
}

static void before_descriptor(int descriptor) {
  char name[64], path[PATH_MAX] = {0};
  snprintf(name, sizeof name, "/proc/self/fd/%d", descriptor);
  if (readlink(name, path, sizeof path - 1) > 0) before(path);
}

int mkdir(const char *path, mode_t mode) { before(path); return REAL(mkdir)(path, mode); }
int rmdir(const char *path) { before(path); return REAL(rmdir)(path); }
int link(const char *from, const char *to) { before(to); return REAL(link)(from, to); }
int rename(const char *from, const char *to) { before(to); return REAL(rename)(from, to); }
int fsync(int descriptor) { before_descriptor(descriptor); return REAL(fsync)(descriptor); }
int fdatasync(int descriptor) { before_descriptor(descriptor); return REAL(fdatasync)(descriptor); }

int unlink(const char *path) {
  if (strstr(path, "/current/log_")) image();
  before(path);
  return REAL(unlink)(path);
}
