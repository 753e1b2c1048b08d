package io.mycelium.runtime.exec;

import io.mycelium.distribution.FileTree;
import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.LimitedProcess;
import io.mycelium.runtime.confinement.ProcFile;
import io.mycelium.runtime.confinement.ProcessLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a command under bubblewrap, with its own namespaces, no capabilities, and a file system of
 * the attempt's folders and the system's read-only files.
 */
public final class Sandbox {
  /** The name of the capability of a node on which programs run in the sandbox. */
  public static final String CAPABILITY = "sandbox";

  /** The name of the capability of a node on which programs may write to their images. */
  public static final String WRITABLE_IMAGES = "writable-images";

  /**
   * Begins the {@link #remedy} of a node that loads no program for lack of the sandbox. INVARIANT:
   * nodes store it as the code for that, so it never changes.
   */
  public static final String REQUIRED = "mycelium.programs.sandbox is required, but ";

  /** Ends that remedy. */
  private static final String WAIVER =
      "; or allow unconfined programs with 'mycelium.programs.sandbox = auto' in mycelium.conf and 'mycelium restart'";

  static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));

  static final boolean IS_ROOT =
      ProcFile.value(ProcFile.read(Path.of("/proc/self/status")), "Uid:").equals("0");
  private static final Duration PROBE_LIMIT = Duration.ofSeconds(20);

  private static final double STEP_SECONDS = AttemptProcess.LINGER_STEP.toMillis() / 1000.0;

  /**
   * The script that process 1 becomes after a success, by which the node recognizes the success.
   */
  private static final String AWAIT_OTHERS =
      "while kill -0 -1; do command -p sleep %s; done; exit 0".formatted(STEP_SECONDS);

  static final List<String> SYSTEM =
      List.of("/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/libx32");

  /** A file among an attempt's secrets, none of which has this name. */
  private static final String ARGUMENTS = ".arguments";

  private static final List<String> NETWORK_SETTINGS =
      List.of(
          "/etc/resolv.conf",
          "/etc/hosts",
          "/etc/nsswitch.conf",
          "/etc/services",
          "/etc/protocols",
          "/etc/ssl/certs",
          "/etc/ssl/cert.pem",
          "/etc/ssl/openssl.cnf",
          "/etc/ca-certificates",
          "/etc/pki/ca-trust",
          "/etc/pki/tls/certs",
          "/etc/pki/tls/cert.pem");

  private final ProgramSettings settings;
  private final Path hidden;
  private final String searchPath;
  private final Path etc;
  private final HostOffers offers;
  private final DeviceLocks locks;
  private volatile @Nullable Working working;
  private volatile @Nullable Overlay overlay;

  /** A command line, and the files that it expects {@linkplain LimitedProcess.Inherited opened}. */
  record Command(List<String> words, List<Path> opened) {}

  /**
   * The differences between the sandboxes of attempts, besides their folders.
   *
   * @param scratch whether the working directory is the attempt's own, and writable
   * @param commands whether it runs unsigned commands, and so has a writable root and no state
   * @param linger how long other processes may outlast the command
   */
  record Options(
      SandboxNames names,
      boolean network,
      boolean scratch,
      boolean commands,
      AttemptProcess.Linger linger,
      SandboxMounts mounts) {}

  /** The command line that all attempts share, and the paths that it shows. */
  record Working(Command start, List<Path> visible, Path hidden, SandboxLayout layout) {
    /** The same with the software that is installed now. Blocks. */
    Working current() throws IOException {
      return layout.read();
    }

    /** Whether a program sees this file of the node, and the file that it links to. */
    boolean shows(Path file) throws IOException {
      return Stream.of(file.normalize(), file.toRealPath())
          .allMatch(
              each -> visible.stream().anyMatch(each::startsWith) && !each.startsWith(hidden));
    }

    /**
     * The command in the sandbox.
     *
     * @param command empty for a {@link SharedSandbox}, whose process 1 reads its commands
     * @param variables set only inside, because one like {@code LD_PRELOAD} would affect bubblewrap
     */
    Command around(
        List<String> command, Map<String, String> variables, ProgramFolders node, Options options)
        throws IOException {
      ProgramFolders inside = ProgramFolders.SANDBOXED;
      SandboxMounts mounts = options.mounts();
      ImageTree root = mounts.root();
      List<String> words =
          root == null ? new ArrayList<>(start.words()) : namespaces(start.words().getFirst());
      List<Path> opened = new ArrayList<>(root == null ? start.opened() : List.of());
      // Early, so that it covers no visible path below it.
      words.addAll(1, mount("--bind", node.temporary(), inside.temporary()));
      words.addAll(1, mounts.first().words());
      words.addAll(0, mounts.first().launcher());
      if (options.network()) {
        words.add("--share-net");
        (root == null ? NETWORK_SETTINGS : ImageTree.NETWORK_FILES)
            .forEach(each -> words.addAll(List.of("--ro-bind-try", each, each)));
      } else {
        Path hosts = options.names().hosts();
        words.addAll(
            root == null
                ? replaced("hosts", hosts, opened)
                : mount("--ro-bind", hosts, Path.of("/etc/hosts")));
      }
      if (root == null) {
        words.addAll(
            replaced(
                "passwd", options.names().passwd(variables.getOrDefault("HOME", "/")), opened));
      }
      words.addAll(mounts.last());
      words.addAll(
          mount(options.scratch() ? "--bind" : "--ro-bind", node.component(), inside.component()));
      words.addAll(mount("--ro-bind", node.inputs(), inside.inputs()));
      words.addAll(mount("--ro-bind", node.secrets(), inside.secrets()));
      words.addAll(mount("--bind", node.outputs(), inside.outputs()));
      if (!options.commands()) {
        words.addAll(mount("--bind", node.state(), inside.state()));
      }
      // Writes to an in-memory file system would count towards no limit.
      words.addAll(
          mount("--bind", ProgramFolders.createPrivate(node.sharedMemory()), Path.of("/dev/shm")));
      if (command.isEmpty()) {
        words.addAll(
            List.of("--mqueue", SharedSandbox.QUEUES, "--remount-ro", SharedSandbox.QUEUES));
      }
      words.addAll(List.of("--remount-ro", "/dev"));
      if (root != null || !options.commands()) {
        words.addAll(List.of("--remount-ro", root == null ? "/" : "/mycelium"));
      }
      List<String> env = new ArrayList<>();
      variables.forEach((name, value) -> env.addAll(List.of("--setenv", name, value)));
      words.addAll(root == null ? env : unlisted(env, node.secrets().resolve(ARGUMENTS), opened));
      words.addAll(List.of("--chdir", mounts.workdir().toString(), "--"));
      if (root == null || root.hasShell()) {
        words.addAll(
            command.isEmpty()
                ? List.of(SharedSandbox.SHELL.toString(), "-s")
                : List.of("/bin/sh", "-c", init(options.linger()), "sh"));
      }
      words.addAll(command);
      return new Command(words, opened);
    }

    /** Passes words in a file. An image's variables may be secret, and {@code ps} lists words. */
    private static List<String> unlisted(List<String> words, Path file, List<Path> opened)
        throws IOException {
      int descriptor = LimitedProcess.FIRST_DESCRIPTOR + opened.size();
      opened.add(Files.writeString(file, String.join("\0", words) + "\0"));
      return List.of("--args", Integer.toString(descriptor));
    }

    /** Shows this file in {@code /etc}, unless the machine's own is a visible path. */
    private List<String> replaced(String name, Path file, List<Path> opened) {
      Path inside = Path.of("/etc", name);
      return visible.stream().anyMatch(inside::startsWith) ? List.of() : copy(file, inside, opened);
    }
  }

  /**
   * The sandbox of a node.
   *
   * @param hidden the fleet directory, which stays hidden even below a visible path
   * @param searchPath the node's {@code PATH}, on which {@code bwrap} is looked up
   */
  public Sandbox(ProgramSettings settings, Path hidden, String searchPath) {
    this(settings, hidden, searchPath, Path.of("/etc"));
  }

  Sandbox(ProgramSettings settings, Path hidden, String searchPath, Path etc) {
    this.settings = settings;
    this.etc = etc;
    this.hidden = hidden;
    this.searchPath = searchPath;
    this.locks = new DeviceLocks(hidden.resolve("device-locks"));
    List<Path> trusted = new ArrayList<>(settings.visiblePaths());
    trusted.add(JAVA_HOME);
    trusted.add(Path.of(System.getProperty("java.class.path", "").split(":", 2)[0]));
    Stream.of("bwrap", "unshare", "mount")
        .flatMap(name -> Stream.of(searchPath.split(":")).map(folder -> Path.of(folder, name)))
        .filter(Path::isAbsolute)
        .forEach(trusted::add);
    this.offers =
        new HostOffers(
            settings.offers(), offer -> offer.inspect(hidden, trusted), HostOffers.ANSWER_LIMIT);
  }

  /** For each offer, why no program can get it now; empty if one can. May block for seconds. */
  public Map<HostOffer, String> offerProblems() {
    return offers.problems();
  }

  HostOffers offers() {
    return offers;
  }

  DeviceLocks locks() {
    return locks;
  }

  /** Why there is no sandbox, and what to do; empty if programs run in it. May block. */
  public String remedy() {
    String lack = lack();
    return lack.isEmpty() || settings.sandbox() != ProgramSettings.Mode.REQUIRED
        ? lack
        : REQUIRED + lack + WAIVER;
  }

  /** Whether a node with this {@link #remedy} runs programs without the sandbox. */
  public static boolean isUnconfined(String remedy) {
    return !remedy.isEmpty() && !refusesPrograms(remedy);
  }

  /** Whether a node with this {@link #remedy} takes no programs. */
  public static boolean refusesPrograms(String remedy) {
    return remedy.startsWith(REQUIRED);
  }

  private synchronized String lack() {
    if (settings.sandbox() == ProgramSettings.Mode.OFF) {
      return "mycelium.programs.sandbox is off: set it to required, and run 'mycelium restart' on the node's machine";
    }
    if (working != null) {
      return "";
    }
    Optional<Path> bwrap = Executables.onPath("bwrap", searchPath).findFirst();
    if (bwrap.isEmpty()) {
      return "bwrap is not on the node's PATH: install bubblewrap ('sudo apt install bubblewrap')";
    }
    try {
      Working candidate =
          new SandboxLayout(bwrap.get(), etc, settings.visiblePaths(), hidden).read();
      Optional<String> failure = probe(candidate.start());
      if (failure.isPresent()) {
        return broken(failure.get());
      }
      working = candidate;
      return "";
    } catch (TimeoutException e) {
      return broken(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      return "bubblewrap can't be started: " + e.getMessage();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "the test of bubblewrap was interrupted";
    }
  }

  private static String broken(String how) {
    return "bubblewrap does not work here (%s); %s"
        .formatted(how, SandboxObstacles.remedy(Sandbox::proc));
  }

  private static String proc(String name) {
    return ProcFile.read(Path.of("/proc", name));
  }

  /** Null unless {@link #remedy} has found it to work; after that, it is never given up. */
  @Nullable Working working() {
    return working;
  }

  /**
   * The best overlay that works here, tried over this tree with its changes in this folder. Blocks.
   *
   * @throws TimeoutException if a test has not ended, which says nothing about the overlay
   */
  Overlay overlay(Path tree, Path changes) throws IOException, TimeoutException {
    Overlay known = overlay;
    if (known != null) {
      return known;
    }
    Command start = Objects.requireNonNull(working).current().start();
    List<String> failures = new ArrayList<>();
    for (Overlay candidate : Overlay.candidates(searchPath)) {
      try {
        Overlay.Mount mount = candidate.over(tree, changes.toAbsolutePath(), "/mycelium");
        List<String> words =
            Stream.of(mount.launcher(), start.words(), mount.words())
                .flatMap(List::stream)
                .toList();
        Optional<String> failure = probe(new Command(words, start.opened()));
        if (failure.isEmpty()) {
          overlay = candidate;
          return candidate;
        }
        failures.add(failure.get());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new TimeoutException("interrupted");
      } finally {
        FileTree.delete(changes);
      }
    }
    return new Overlay.None(SandboxObstacles.ofOverlay(failures.getFirst(), Sandbox::proc));
  }

  /** The beginning of every command line, without any file of the node. */
  static List<String> namespaces(String bwrap) {
    List<String> words = new ArrayList<>(List.of(bwrap, "--unshare-all", "--as-pid-1"));
    words.addAll(List.of("--die-with-parent", "--new-session", "--cap-drop", "ALL"));
    words.addAll(List.of("--proc", "/proc", "--dev", "/dev"));
    // Root may change the kernel's settings without any capability, and bubblewrap leaves them
    // open.
    if (IS_ROOT) {
      words.addAll(List.of("--ro-bind-try", "/proc/sys", "/proc/sys"));
    }
    return words;
  }

  /**
   * Process 1 of the namespace, which reaps orphans and runs the command as its child. It then
   * waits for the other processes, up to the limit or until it is killed. The kernel ends those
   * that are left before bubblewrap sees it exit. Its own messages are not the program's log.
   */
  private static String init(AttemptProcess.Linger linger) {
    return "exec 3>&2 2>/dev/null; (exec \"$@\" 2>&3 3>&-); status=$?\n" + ending(linger);
  }

  /** The part of that script which follows the command. */
  static String ending(AttemptProcess.Linger linger) {
    return """
        steps=%d
      if %b && [ $status = 0 ] && kill -0 -1; then exec /bin/sh -c '%s'; fi
      while kill -0 -1; do
        [ $((steps -= 1)) -ge 0 ] || { [ $status != 0 ] || echo "%s" >&3; break; }
        command -p sleep %s
      done
      exit $status"""
        .formatted(
            linger.limit().dividedBy(AttemptProcess.LINGER_STEP),
            linger.forWork(),
            AWAIT_OTHERS,
            AttemptProcess.KILLED,
            STEP_SECONDS);
  }

  /** Whether this process 1 has seen its command succeed, and waits for the others. */
  static boolean awaitsOthers(ProcessHandle init) {
    return ProcFile.read(Path.of("/proc", Long.toString(init.pid()), "cmdline"))
        .equals("/bin/sh\0-c\0" + AWAIT_OTHERS + "\0");
  }

  static List<String> mount(String how, Path from, Path to) {
    return List.of(how, from.toString(), to.toString());
  }

  /** Adds a file to those opened. Bubblewrap copies it into the root, and closes it. */
  static List<String> copy(Path from, Path to, List<Path> opened) {
    int descriptor = LimitedProcess.FIRST_DESCRIPTOR + opened.size();
    opened.add(from);
    return List.of("--file", Integer.toString(descriptor), to.toString());
  }

  /** Why bubblewrap has failed; empty if it works. */
  private static Optional<String> probe(Command start)
      throws IOException, InterruptedException, TimeoutException {
    List<String> command = new ArrayList<>(start.words());
    // A virtual thread's carrier may end, and the probe would be killed with it.
    command.remove("--die-with-parent");
    command.addAll(List.of("--", "/bin/sh", "-c", ":"));
    Process process =
        LimitedProcess.start(
                new ProcessBuilder(command).redirectErrorStream(true),
                new LimitedProcess.Inherited(
                    ProcessLimits.MIN_FILES, Path.of("/dev/null"), false, start.opened()),
                pid -> Confinement.none("").hold("", pid, new Confinement.Limits(0, 0)))
            .process();
    try {
      if (!process.waitFor(PROBE_LIMIT)) {
        throw new TimeoutException("no answer within %d s".formatted(PROBE_LIMIT.toSeconds()));
      }
      if (process.exitValue() != 0) {
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return Optional.of(FailureText.cut(said.strip().replace('\n', ' '), 200));
      }
      return Optional.empty();
    } finally {
      process.destroyForcibly();
    }
  }
}
