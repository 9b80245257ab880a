/*
 * file-server EXPORT MOUNT_POINT OUTAGE_FILE serves a directory through FUSE, and behaves as an NFS server does in two ways. It decides
 * each call by the caller's ids, among which root is squashed. And it answers nothing while OUTAGE_FILE exists.
 *
 * The number of an inode is a descriptor of its file, as a file handle is: the directories above it are not checked again.
 */
#define _GNU_SOURCE
#define FUSE_USE_VERSION 31
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/fsuid.h>
#include <unistd.h>

enum { ANONYMOUS = 61234, DESCRIPTORS_MAX = 4096 };
static ino_t known[DESCRIPTORS_MAX];

/* Takes the caller's rights, and returns the path of an inode or of a name in it. Two results are valid at a time. */
static const char *as_caller(fuse_req_t request, fuse_ino_t inode, const char *name) {
  static char paths[2][512];
  static int turn;
  const struct fuse_ctx *caller = fuse_req_ctx(request);
  setfsgid(caller->uid ? caller->gid : ANONYMOUS);
  setfsuid(caller->uid ? caller->uid : ANONYMOUS);
  snprintf(paths[turn ^= 1], sizeof *paths, "/proc/self/fd/%d%s%s", (int) inode, name ? "/" : "", name ? name : "");
  return paths[turn];
}

#define REQUIRE(call) if ((call) < 0) { fuse_reply_err(r, errno); return; }

static void on_lookup(fuse_req_t r, fuse_ino_t parent, const char *name) {
  struct fuse_entry_param entry = {0};
  int file = open(as_caller(r, parent, name), O_PATH | O_NOFOLLOW);
  REQUIRE(file);
  fstat(file, &entry.attr);
  while (entry.ino < DESCRIPTORS_MAX && known[entry.ino] != entry.attr.st_ino) entry.ino++;
  if (entry.ino < DESCRIPTORS_MAX) close(file);
  else known[entry.ino = file] = entry.attr.st_ino;
  fuse_reply_entry(r, &entry);
}

static void on_getattr(fuse_req_t r, fuse_ino_t inode, struct fuse_file_info *file) {
  struct stat attributes;
  REQUIRE(fstat(inode, &attributes));
  fuse_reply_attr(r, &attributes, 0);
}

static void on_setattr(fuse_req_t r, fuse_ino_t inode, struct stat *wanted, int which, struct fuse_file_info *file) {
  const char *path = as_caller(r, inode, NULL);
  if (which & FUSE_SET_ATTR_MODE) REQUIRE(chmod(path, wanted->st_mode));
  if (which & FUSE_SET_ATTR_UID) REQUIRE(chown(path, wanted->st_uid, -1));
  on_getattr(r, inode, file);
}

static void on_mknod(fuse_req_t r, fuse_ino_t parent, const char *name, mode_t mode, dev_t device) {
  REQUIRE(mknod(as_caller(r, parent, name), mode, device));
  on_lookup(r, parent, name);
}

static void on_mkdir(fuse_req_t r, fuse_ino_t parent, const char *name, mode_t mode) {
  REQUIRE(mkdir(as_caller(r, parent, name), mode));
  on_lookup(r, parent, name);
}

static void on_remove(fuse_req_t r, fuse_ino_t parent, const char *name) {
  fuse_reply_err(r, remove(as_caller(r, parent, name)) ? errno : 0);
}

static void on_rename(fuse_req_t r, fuse_ino_t from, const char *old, fuse_ino_t to, const char *new, unsigned flags) {
  fuse_reply_err(r, rename(as_caller(r, from, old), as_caller(r, to, new)) ? errno : 0);
}

static void on_access(fuse_req_t r, fuse_ino_t inode, int mask) {
  fuse_reply_err(r, faccessat(AT_FDCWD, as_caller(r, inode, NULL), mask, AT_EACCESS) ? errno : 0);
}

static void on_open(fuse_req_t r, fuse_ino_t inode, struct fuse_file_info *file) {
  int opened = open(as_caller(r, inode, NULL), file->flags & (O_ACCMODE | O_APPEND | O_TRUNC));
  REQUIRE(opened);
  file->fh = opened;
  fuse_reply_open(r, file);
}

static void on_read(fuse_req_t r, fuse_ino_t inode, size_t size, off_t offset, struct fuse_file_info *file) {
  char data[size];
  ssize_t length = pread(file->fh, data, size, offset);
  REQUIRE(length);
  fuse_reply_buf(r, data, length);
}

static void on_write(fuse_req_t r, fuse_ino_t inode, const char *data, size_t size, off_t offset, struct fuse_file_info *file) {
  REQUIRE(pwrite(file->fh, data, size, offset));
  fuse_reply_write(r, size);
}

static void on_readdir(fuse_req_t r, fuse_ino_t inode, size_t size, off_t offset, struct fuse_file_info *file) {
  struct dirent64 entry;
  char reply[size];
  lseek(file->fh, offset, SEEK_SET);
  int found = getdents64(file->fh, &entry, sizeof entry) > 0;
  struct stat attributes = {.st_ino = entry.d_ino};
  fuse_reply_buf(r, reply, found ? fuse_add_direntry(r, reply, size, entry.d_name, &attributes, entry.d_off) : 0);
}

/* The kernel waits for this reply even after SIGKILL, so a process with an open file cannot exit in an outage. */
static void on_flush(fuse_req_t r, fuse_ino_t inode, struct fuse_file_info *file) { fuse_reply_err(r, 0); }

static void on_release(fuse_req_t r, fuse_ino_t inode, struct fuse_file_info *file) { fuse_reply_err(r, close(file->fh) ? errno : 0); }

int main(int count, char **words) {
  static const struct fuse_lowlevel_ops operations = {
      .lookup = on_lookup, .getattr = on_getattr, .setattr = on_setattr, .mknod = on_mknod, .mkdir = on_mkdir, .unlink = on_remove,
      .rmdir = on_remove, .rename = on_rename, .access = on_access, .open = on_open, .opendir = on_open, .read = on_read,
      .write = on_write, .readdir = on_readdir, .flush = on_flush, .release = on_release, .releasedir = on_release};
  char *options[] = {words[0], "-oallow_other"};
  struct fuse_args arguments = FUSE_ARGS_INIT(2, options);
  struct fuse_session *session = fuse_session_new(&arguments, &operations, sizeof operations, NULL);
  if (count != 4 || !session || fuse_session_mount(session, words[2])) return 1;
  dprintf(STDOUT_FILENO, "mounted\n");
  dup2(open(words[1], O_PATH), FUSE_ROOT_ID);
  umask(0);
  struct fuse_buf request = {0};
  /* The server exits with the test, which holds its standard input. */
  struct pollfd inputs[] = {{STDIN_FILENO, POLLIN}, {fuse_session_fd(session), POLLIN}};
  while (poll(inputs, 2, -1) > 0 && !inputs[0].revents) {
    if (access(words[3], F_OK) == 0) poll(inputs, 1, 20);
    else if (fuse_session_receive_buf(session, &request) > 0) fuse_session_process_buf(session, &request);
  }
  return 0;
}
