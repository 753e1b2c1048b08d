// Lets user-mode Linux 6.1 run on processors with AMX. It writes only the registers that it
// knows, up to AVX-512, and the host refuses a partial set. This ptrace adds the current others.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <linux/ptrace.h>
#include <string.h>
#include <sys/uio.h>

static long (*real)(int request, int pid, void *address, void *data);

__attribute__((constructor)) static void find_real(void) {
  real = dlsym(RTLD_NEXT, "ptrace");
}

long ptrace(int request, int pid, void *address, void *data) {
  // The kernel has one processor, and its stacks are too small for this.
  static char registers[1 << 16];
  struct iovec all = {registers, sizeof registers};
  long result = real(request, pid, address, data);
  if (result == 0 || request != PTRACE_SETREGSET || address != (void *)NT_X86_XSTATE ||
      real(PTRACE_GETREGSET, pid, address, &all) != 0) {
    return result;
  }
  const struct iovec *known = data;
  memcpy(registers, known->iov_base, known->iov_len);
  return real(request, pid, address, &all);
}
