/* For LD_PRELOAD: while the file $HUNG_WHILE exists, writes and syncs of files under $HUNG_DIR do not return. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void hang(int fd) {
  const char *flag = getenv("HUNG_WHILE"), *dir = getenv("HUNG_DIR");
  char link[64], path[PATH_MAX];
  if (!flag || !dir || access(flag, F_OK) != 0) return;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path);
  if (length < (ssize_t)strlen(dir) || memcmp(path, dir, strlen(dir)) != 0) return;
  while (access(flag, F_OK) == 0) usleep(20000);
}

#define HANGS(type, name, parameters, arguments) \
  type name parameters {                         \
    static type(*real) parameters;               \
    if (!real) real = dlsym(RTLD_NEXT, #name);   \
    hang(fd);                                    \
    return real arguments;                       \
  }

HANGS(int, fsync, (int fd), (fd))
HANGS(int, fdatasync, (int fd), (fd))
HANGS(ssize_t, write, (int fd, const void *data, size_t size), (fd, data, size))
HANGS(ssize_t, pwrite64, (int fd, const void *data, size_t size, off64_t at), (fd, data, size, at))
