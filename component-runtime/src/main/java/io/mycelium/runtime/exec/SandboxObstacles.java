package io.mycelium.runtime.exec;

import io.mycelium.runtime.confinement.ProcFile;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Finds what keeps bubblewrap from working. The kernel's settings tell the causes apart, for
 * several of which bubblewrap prints the same message.
 */
final class SandboxObstacles {
  /** A mount below /proc, other than the empty folders that the kernel keeps for one. */
  private static final Pattern MASKED =
      Pattern.compile("(?m)^(?:\\S+ ){4}/proc/(?!sys/fs/binfmt_misc |fs/nfsd )");

  private static final String APPARMOR =
      "give bwrap an AppArmor profile with the rule 'userns,' (docs/authors/programs.md), or with the Debian package run 'sudo mycelium setup sandbox'";

  private SandboxObstacles() {}

  /** Why images are read-only, by the message of the best overlay's test, and what to do. */
  static String ofOverlay(String said, UnaryOperator<String> proc) {
    String remedy;
    if (!said.startsWith("unshare:")) {
      remedy = "give the node Linux 5.11, a local file system, and util-linux or bubblewrap 0.11";
    } else if (isRestrictedByAppArmor(proc)) {
      remedy = "give unshare an AppArmor profile with the rule 'userns,' (docs/authors/images.md)";
    } else {
      remedy = "let unshare make user namespaces, or install bubblewrap 0.11";
    }
    return "no overlay can be mounted (%s); %s, and run 'mycelium restart'".formatted(said, remedy);
  }

  private static boolean isRestrictedByAppArmor(UnaryOperator<String> proc) {
    return proc.apply("sys/kernel/apparmor_restrict_unprivileged_userns").strip().equals("1");
  }

  /**
   * The remedy for each obstacle that the machine has.
   *
   * @param proc reads a file below {@code /proc}; empty if there is none
   */
  static String remedy(UnaryOperator<String> proc) {
    List<String> found = new ArrayList<>();
    if (proc.apply("sys/user/max_user_namespaces").strip().equals("0")) {
      found.add("user namespaces are off: run 'sysctl user.max_user_namespaces=15000'");
    }
    if (proc.apply("sys/kernel/unprivileged_userns_clone").strip().equals("0")) {
      found.add("user namespaces are off: run 'sysctl kernel.unprivileged_userns_clone=1'");
    }
    if (isRestrictedByAppArmor(proc)) {
      found.add("AppArmor restricts user namespaces: " + APPARMOR);
    }
    if (proc.apply("self/attr/current").contains("(enforce)")) {
      found.add(
          "the node's AppArmor profile may forbid mounts: start its container with --security-opt apparmor=unconfined");
    }
    if (ProcFile.value(proc.apply("self/status"), "Seccomp:").equals("2")) {
      found.add(
          "the node's seccomp filter may forbid namespaces: start its container with --security-opt seccomp=unconfined");
    }
    if (MASKED.matcher(proc.apply("self/mountinfo")).find()) {
      found.add(
          "parts of /proc are masked: start the node's container with --security-opt systempaths=unconfined");
    }
    return found.isEmpty()
        ? "allow user namespaces for the node's user; on Ubuntu, " + APPARMOR
        : String.join("; ", found);
  }
}
