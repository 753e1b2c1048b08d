/*
 * Preloaded into a program so that another process can ask PAGEMAP_SCAN which pages it wrote.
 *
 * Only a process itself can create a userfaultfd for its address space. This library does so for
 * each shared, writable mapping of the file named in MYCELIUM_TRACKED_FILE. Asynchronous write
 * protection needs no handler. A failure is ignored: the scan detects it, and the region is hashed.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/userfaultfd.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* WP_HUGETLBFS_SHMEM, WP_UNPOPULATED and WP_ASYNC; headers before Linux 6.7 lack the last. */
#define FEATURES (1 << 12 | 1 << 13 | 1 << 15)

static int is_tracked(int fd) {
  const char *path = getenv("MYCELIUM_TRACKED_FILE");
  struct stat mapped, tracked;
  return path && syscall(SYS_fstat, fd, &mapped) == 0 && syscall(SYS_stat, path, &tracked) == 0 &&
         mapped.st_dev == tracked.st_dev && mapped.st_ino == tracked.st_ino;
}

/* The descriptor stays open, because closing it ends the registration. */
static void track(long start, size_t length) {
  struct uffdio_api api = {.api = UFFD_API, .features = FEATURES};
  struct uffdio_register range = {.range = {start, length}, .mode = UFFDIO_REGISTER_MODE_WP};
  long fd = syscall(SYS_userfaultfd, O_CLOEXEC | UFFD_USER_MODE_ONLY);
  if (fd >= 0 && (syscall(SYS_ioctl, fd, UFFDIO_API, &api) != 0 ||
                  syscall(SYS_ioctl, fd, UFFDIO_REGISTER, &range) != 0)) {
    syscall(SYS_close, fd);
  }
}

void *mmap(void *address, size_t length, int protection, int flags, int fd, off_t offset) {
  long start = syscall(SYS_mmap, address, length, (long)protection, (long)flags, (long)fd, offset);
  if (start != -1 && fd >= 0 && (flags & MAP_SHARED) && (protection & PROT_WRITE) &&
      is_tracked(fd)) {
    track(start, length);
  }
  return (void *)start;
}

void *mmap64(void *, size_t, int, int, int, off64_t) __attribute__((alias("mmap")));
