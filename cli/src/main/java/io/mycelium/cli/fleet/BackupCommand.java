package io.mycelium.cli.fleet;

import io.mycelium.audit.proof.ArchivedJournal;
import io.mycelium.audit.proof.SealEvent;
import io.mycelium.cli.audit.LocalLog;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.FleetReleases;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.task.Unfinished;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.Ticker;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.backup.BackupFolder;
import io.mycelium.machine.backup.BackupSchedule;
import io.mycelium.machine.backup.ComponentBackup;
import io.mycelium.machine.backup.FleetBackup;
import io.mycelium.machine.backup.PackedFiles;
import io.mycelium.machine.backup.SealedFileDisk;
import io.mycelium.machine.backup.SealedGaps;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.warden.WardenClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Backs a fleet up, whether it is up or down. */
@Command(
    name = "backup",
    description =
        "Saves the fleet's journal, keys, bundles, the files of tasks and those that components offer to one file."
            + " Exits with 1 if the backup lacks any of them."
            + " Keep it as secret as the fleet directory.")
public final class BackupCommand extends FleetCommand {

  @Parameters(
      paramLabel = "FILE",
      description = "The file to create; an existing file is never overwritten.")
  private Path file = Path.of("");

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "How long the components may take to provide their files (default: ${DEFAULT-VALUE}).",
      converter = SecondsConverter.class,
      defaultValue = "60")
  private Duration limit = Duration.ZERO;

  @Option(names = "--no-files", description = "Leaves out the inputs, outputs and logs of tasks.")
  private boolean noFiles;

  /** The archives and sealed files that a backup is without. */
  private record Gaps(List<String> texts, boolean areAccepted, boolean werePutBack) {}

  @Override
  public Integer call() throws InterruptedException {
    fleet.needNoLogin();
    Path target = file.toAbsolutePath().normalize();
    FleetDirectory directory =
        FleetDirectory.open(fleet.data())
            .orElseThrow(() -> new WardenException("there is no fleet in " + fleet.data()));
    if (directory.isWorker()) {
      throw new WardenException(
          "%s belongs to a worker, which has no journal and no key of the fleet; run 'mycelium backup' on a member, and copy %s for the data of this machine's components"
              .formatted(
                  fleet.data(), directory.node(directory.nodeNames().getFirst()).resolve("data")));
    }
    DirectoryOwner.requireOrRoot(directory.root());
    if (BackupSchedule.isRunning(directory.root())) {
      note("backup: waiting for the scheduled backup to end");
    }
    List<String> leftOut = new ArrayList<>();
    String done;
    boolean complete;
    // INVARIANT: the components before the journal, which must know what their files refer to.
    try (ComponentBackup components = new ComponentBackup(directory)) {
      leftOut.addAll(components.collect(new BackupTasks(fleet, directory, limit, spec())));
      if (noFiles) {
        components.leaveOutStoredFiles();
      }
      boolean shared = mayLackBundles(directory);
      List<String> missing = new ArrayList<>();
      if (shared && Files.notExists(target)) {
        var _ = fetchBundles(directory, missing);
      }
      done = write(target);
      Gaps gaps = findGaps(directory, target, true);
      if (gaps.werePutBack()) {
        note("backup: starting again, with the sealed files that are back in archive/");
        Files.delete(target);
        done = write(target);
        gaps = findGaps(directory, target, false);
      }
      leftOut.addAll(gaps.texts());
      components.recordUnsaved();
      // A release may have been published between the fetch and the copy of the journal.
      if (shared && missing.isEmpty() && fetchBundles(directory, missing) > 0) {
        missing.add("the bundles that were published during the backup: repeat it");
      }
      if (!noFiles) {
        PackedFiles.omission(target).ifPresent(missing::add);
      }
      leftOut.addAll(missing);
      complete = components.hasAll() && gaps.areAccepted() && missing.isEmpty();
    } catch (IOException e) {
      throw new WardenException(
          "the fleet in %s can't be backed up to %s: %s".formatted(fleet.data(), target, e), e);
    }
    leftOut.addAll(neverIncluded(fleet.data(), !noFiles));
    return report(this, target, done, leftOut, complete);
  }

  /**
   * Names the archives and sealed files that a written backup lacks. It runs after the backup,
   * since opening a stopped journal may migrate or create it.
   */
  private Gaps findGaps(FleetDirectory directory, Path backup, boolean putBack) {
    if (directory.nodeNames().isEmpty()) {
      return new Gaps(List.of(), true, false);
    }
    List<String> gaps = new ArrayList<>();
    try {
      return LocalLog.with(
          directory.root(),
          FleetStore::openAsOwnerOrRoot,
          (log, _) -> {
            try (ArchivedJournal all = new ArchivedJournal(log.store(), log.archives())) {
              all.missing()
                  .forEach(it -> gaps.add(it + ": put this archive back, and repeat the backup"));
            }
            SealedGaps sealed =
                SealedGaps.of(directory, backup, log.seals().current().seals(), log.sealed());
            boolean areAccepted =
                gaps.isEmpty()
                    && (sealed.absent().isEmpty()
                        || sealed.absent().stream()
                            .map(SealEvent.Seal::name)
                            .allMatch(RestoreGaps.givenUp(directory, log.store())));
            gaps.addAll(sealed.omissions());
            return new Gaps(gaps, areAccepted, putBack && sealed.putBack());
          });
    } catch (IOException | RuntimeException e) {
      // The backup is valid without this check, and a damaged log must not fail it.
      boolean foundNone = gaps.isEmpty();
      gaps.add(
          "any archives or sealed files that archive/ lacks (%s): 'mycelium restore --check' finds them"
              .formatted(OperatorWords.of(e)));
      return new Gaps(gaps, foundNone, false);
    }
  }

  /** The kinds of data that no backup of this machine holds. */
  static List<String> neverIncluded(Path data, boolean storedFiles) {
    List<String> leftOut = new ArrayList<>();
    if (Machine.of(data).filter(Machine::embedded).isPresent()) {
      leftOut.add("the components' files of workers: copy the folder nodes/NODE/data of each");
    } else if (Machine.of(data).isPresent()) {
      leftOut.add(
          "the keys, the components' files and the stored files of other machines: back up each member");
    }
    if (!storedFiles) {
      leftOut.add(
          "the inputs, outputs and logs of tasks: copy the folder nodes/NODE/files of each node; a schedule has them with --files");
    }
    leftOut.add(
        "the data of any replicated volumes: save a snapshot of each with 'mycelium volume export SNAPSHOT FILE'");
    FleetDirectory.open(data).stream()
        .flatMap(here -> here.nodeNames().stream().map(here::node))
        .map(node -> node.resolve("k3s/data"))
        .filter(Files::exists)
        .map("the data of k3s in %s: keep its etcd snapshots and server/token"::formatted)
        .forEach(leftOut::add);
    return leftOut;
  }

  /** Prints what a backup holds and leaves out; returns the exit code. */
  static int report(
      FleetCommand verb, Path file, String holds, List<String> leftOut, boolean complete) {
    FleetDirectory.open(verb.fleet.data())
        .flatMap(directory -> SealedFileDisk.warning(directory, file))
        .ifPresent(text -> verb.note("warning: " + text));
    Resource made =
        new Resource(
            file.toString(), Map.of("holds", holds, "left-out", leftOut, "complete", complete));
    int code =
        verb.done(
            made,
            "backed up %s\nleft out: %s".formatted(holds, String.join("\nleft out: ", leftOut)));
    if (!complete) {
      BackupFolder.markIncomplete(file);
      throw new RefusedException(
          "%s is incomplete: keep it, but correct the causes that the output names, and take another backup"
              .formatted(file));
    }
    return code;
  }

  /** Whether other machines take publications too, which none does with the embedded journal. */
  static boolean mayLackBundles(FleetDirectory directory) {
    return Machine.of(directory.root()).filter(machine -> !machine.embedded()).isPresent();
  }

  private int fetchBundles(FleetDirectory directory, List<String> missing) {
    return withProgress("backup: ", status -> fetchBundles(directory, status, missing));
  }

  /** Gets the bundles that were published through other machines; returns how many. */
  static int fetchBundles(FleetDirectory directory, Consumer<String> status, List<String> missing) {
    try {
      return FleetReleases.complete(
          directory, DirectoryAccess.asMachine(directory.root()), status, missing::add);
    } catch (RefusedException e) {
      missing.add(
          "bundles that were published through other machines since this one's last backup, because %s: repeat the backup while its node runs"
              .formatted(e.getMessage()));
      return 0;
    }
  }

  private String write(Path target) {
    Consumer<String> progress = new ProgressLines(err(), "backup: ");
    Optional<WardenClient> warden = WardenClient.find(fleet.data());
    String name = FleetOptions.word(target.toString());
    if (warden.isPresent()) {
      return Unfinished.of(
              "The warden goes on writing %s, and deletes it if that fails".formatted(target),
              "The backup is complete when this succeeds: unzip -tq " + name)
          .onExit(err(), () -> warden.get().order("backup", target.toString(), progress));
    }
    return Unfinished.of(
            "The backup has stopped, and %s is incomplete".formatted(target),
            "Delete it before you repeat the command: rm " + name)
        .onExit(
            err(),
            () ->
                Ticker.during(
                    status -> FleetBackup.ofStopped(fleet.data(), target, !noFiles, status),
                    progress));
  }
}
