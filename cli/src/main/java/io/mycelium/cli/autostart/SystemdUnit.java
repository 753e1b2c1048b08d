package io.mycelium.cli.autostart;

import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.runtime.confinement.DirectoryTag;
import java.nio.file.Path;

/**
 * The unit that runs the warden of one fleet directory. {@code docker/mycelium.service} is its text
 * for the layout of the manual, from which {@code scripts/package-deb} makes that of the packages.
 *
 * @param manager the systemd that runs it
 * @param launcher the command {@code mycelium}
 * @param owner the user of the directory
 * @param worker whether the directory is a worker's, which must not wait for a network
 */
record SystemdUnit(ServiceManager manager, Path launcher, Path data, String owner, boolean worker) {
  /** The first line, which distinguishes a generated unit from one that the operator wrote. */
  static final String HEADER =
      "# Written by 'mycelium autostart enable'. Make changes with 'systemctl edit'.\n";

  /** The directory in the layout of the manual, whose unit has a plain name. */
  static final Path STANDARD_DATA = Path.of("/var/lib/mycelium/fleet");

  /** The command of the Debian packages. */
  static final Path PACKAGED_LAUNCHER = Path.of("/usr/bin/mycelium");

  private static final String AFTER_NETWORK =
      """
      Wants=network-online.target
      After=network-online.target time-sync.target
      """;

  /** Only for the layout of the manual: another may need home folders or the shared /tmp. */
  private static final String ISOLATION =
      """

      StateDirectory=mycelium
      StateDirectoryMode=0700
      CacheDirectory=mycelium
      Environment=XDG_CACHE_HOME=/var/cache
      NoNewPrivileges=yes
      PrivateTmp=yes
      ProtectHome=yes
      ProtectSystem=strict
      """;

  /** Refuses paths that systemd does not take. */
  SystemdUnit {
    if (!launcher.toString().matches("[^\\p{Cntrl}\"'\\\\$]*")) {
      throw new RefusedException(
          "systemd can't run %s; install the program at a path without quotes, '\\', '$' and control characters"
              .formatted(launcher));
    }
    if (!data.toString().matches("\\P{Cntrl}*")) {
      throw new RefusedException(
          "a unit can't name %s; move the stopped fleet to a path without control characters"
              .formatted(data));
    }
  }

  /** The name of a directory's unit, without {@code .service}. */
  static String nameOf(Path data) {
    return DirectoryTag.real(data).equals(DirectoryTag.real(STANDARD_DATA))
        ? "mycelium"
        : "mycelium-" + DirectoryTag.of(data);
  }

  String text() {
    boolean system = manager.isSystem();
    boolean isolated =
        system
            && data.equals(STANDARD_DATA)
            && owner.equals("mycelium")
            && (launcher.startsWith("/opt") || launcher.equals(PACKAGED_LAUNCHER));
    String mounts = "RequiresMountsFor=%s %s\n".formatted(word(data), word(launcher));
    return HEADER
        + """

        [Unit]
        Description=Mycelium (%1$s)
        %2$s# Without this file, 'up' would found a new fleet.
        AssertPathExists=%1$s/fleet.json
        # The journal or the other machines may be down for any length of time.
        StartLimitIntervalSec=0

        [Service]
        Type=exec
        %3$s# Variables are kept out of the unit, which all users can read.
        EnvironmentFile=-%4$s
        %5$s# The launcher stays as the main process and starts each warden, so that programs outlive one.
        Environment=MYCELIUM_SUPERVISE=true
        ExecStart=%6$s up --data %7$s
        Restart=on-failure
        RestartSec=5

        # Only the launcher gets SIGTERM. Its warden gives the node 35 s to leave, and both exit with 128 + 15.
        KillMode=mixed
        TimeoutStopSec=45
        SuccessExitStatus=143

        # The node makes a control group for each component process. If one of them exceeds its memory
        # limit, the service must go on.
        Delegate=yes
        OOMPolicy=continue
        LimitNOFILE=65536
        # The node limits the processes of each program, and all of them together may exceed systemd's default.
        TasksMax=infinity
        %8$s
        [Install]
        WantedBy=%9$s
        """
            .formatted(
                plain(data),
                system ? mounts + (worker ? "" : AFTER_NETWORK) : "",
                system ? "User=" + owner + "\n" : "",
                plain(manager.variablesOf(data)),
                system ? "EnvironmentFile=-/etc/default/mycelium\n" : "",
                word(launcher),
                word(data).replace("$", "$$"),
                isolated ? ISOLATION : "",
                system ? "multi-user.target" : "default.target");
  }

  /** The setting of needrestart for this unit, in Perl. */
  String exemption() {
    return """
        # A restart of the unit would end its programs. 'mycelium restart' keeps them.
        $nrconf{override_rc}{qr(^%s\\.service$)} = 0;
        """
        .formatted(nameOf(data));
  }

  private static String plain(Path path) {
    return path.toString().replace("%", "%%");
  }

  /** One word of a list, as systemd.syntax(7) quotes it. */
  private static String word(Path path) {
    String text = plain(path);
    return text.matches("[\\w/.@+-]+") ? text : '"' + text.replaceAll("[\"\\\\]", "\\\\$0") + '"';
  }
}
