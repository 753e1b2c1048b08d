package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.mycelium.actors.keyvalue.KeyValueEntry;
import io.mycelium.audit.proof.ArchivedJournal;
import io.mycelium.audit.proof.SealEvent;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.proof.SealedFiles;
import io.mycelium.audit.replay.JournalAudit;
import io.mycelium.audit.retention.Retained;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.cli.audit.LocalLog;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ConfidentialFiles;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.SecretKeyFile;
import io.mycelium.machine.rotation.SuccessionRecord;
import io.mycelium.machine.settings.LiveKeys;
import io.mycelium.machine.settings.OperatorFile;
import io.mycelium.machine.settings.ProblemSettings;
import io.mycelium.machine.source.FleetSource;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the keys, releases and files that a journal needs and a restored directory lacks. */
final class RestoreGaps {
  private final FleetDirectory fleet;
  private final JournalStore store;
  private final List<Gap> gaps = new ArrayList<>();

  /**
   * Something that is missing.
   *
   * @param text its name and the remedy
   * @param failsCheck false if it may be kept elsewhere, was given up, or is made again
   */
  record Gap(String text, boolean failsCheck) {}

  private RestoreGaps(FleetDirectory fleet, JournalStore store) {
    this.fleet = fleet;
    this.store = store;
  }

  /**
   * Compares a directory with a journal, and changes neither.
   *
   * @param isLater whether the journal has gone on since the backup
   */
  static List<Gap> of(FleetDirectory fleet, JournalStore store, boolean isLater) {
    RestoreGaps found = new RestoreGaps(fleet, store);
    try {
      found.findSecretKeys();
      found.findLogFiles(isLater);
      ReleaseLog releases = JournalAudit.releases(store.reader(), fleet.rootPublicKey());
      found.findOwnKeys(releases);
      found.findBundles(releases);
      found.findGroupKeys(releases);
    } catch (RuntimeException e) {
      // A damaged journal can fail in any way, and must still be restored.
      found.gaps.add(unknown(e));
    }
    return found.gaps;
  }

  /** The gap of a journal that can't be read. */
  static Gap unknown(RuntimeException cause) {
    return new Gap(
        "a readable journal (%s), so more may be missing: run 'mycelium audit verify'"
            .formatted(OperatorWords.of(cause)),
        true);
  }

  /** The gaps as further lines of a message. */
  static String lines(List<Gap> gaps) {
    return gaps.stream().map(gap -> "\nit lacks " + gap.text()).collect(Collectors.joining());
  }

  private void findSecretKeys() {
    Map<Digest, Set<String>> users = new LinkedHashMap<>();
    // An encrypted value begins with the digest of its key.
    BiConsumer<byte[], String> need =
        (value, user) ->
            users
                .computeIfAbsent(
                    Digest.ofRaw(Arrays.copyOf(value, Digest.BYTES)), _ -> new TreeSet<>())
                .add(user);
    entries("secrets").forEach(entry -> need.accept(entry.value(), "secret " + entry.key()));
    entries("secrets-key").forEach(entry -> need.accept(entry.value(), "new secrets"));
    for (KeyValueEntry entry : entries("webhooks")) {
      JsonNode hook = Json.readObject(entry.value(), "a stored webhook");
      for (String field : List.of("url", "key")) {
        need.accept(
            Base64.getDecoder().decode(hook.required(field).asText()), "webhook " + entry.key());
      }
    }
    for (String node : fleet.nodeNames()) {
      users
          .keySet()
          .removeAll(
              SecretKeyFile.read(fleet.node(node).resolve(FleetDirectory.SECRET_KEYS)).keySet());
    }
    users.forEach(
        (key, names) ->
            gaps.add(
                new Gap(
                    "the key %.12s, which encrypts %s: unless another member or a newer backup has it, run 'mycelium keys replace secrets', and set each value again"
                        .formatted(key.hex(), String.join(", ", names)),
                    true)));
  }

  private List<KeyValueEntry> entries(String name) {
    return Retained.STORE.latest(store.reader(), "core:" + name).entries().stream()
        .filter(entry -> !entry.deleted())
        .toList();
  }

  private void findOwnKeys(ReleaseLog releases) {
    AuthorityFiles files = new AuthorityFiles(fleet);
    boolean hasAuthority = IdentityFiles.hasAuthority(fleet.authority());
    boolean isReplaced =
        new SuccessionRecord(files, store.records())
            .genuine(releases.root())
            .filter(later -> !files.authorities().all().contains(later.authorities().current()))
            .isPresent();
    if (isReplaced || !hasAuthority) {
      gaps.add(
          new Gap(
              "the current authority/authority.key: unless another member or a newer backup has it, run 'mycelium keys replace authority'",
              hasAuthority));
    }
    if (Files.notExists(fleet.rootKey())) {
      gaps.add(new Gap("root.key: keep the copy that you or the founder's backup have", false));
    }
    Set<String> revoked =
        releases.revokedNodes().stream()
            .map(each -> each.node().value())
            .collect(Collectors.toSet());
    new TreeMap<>(fleet.nodeIds())
        .forEach(
            (name, id) -> {
              if (revoked.contains(id) && fleet.revocation(name).isEmpty()) {
                gaps.add(
                    new Gap(
                        "a valid key of %s, which was renewed or removed since: restore a newer backup, or replace that node"
                            .formatted(name),
                        true));
              }
            });
  }

  private void findBundles(ReleaseLog releases) {
    FleetSource source = new FleetSource(fleet.source());
    List<String> names =
        releases
            .bundles()
            .filter(release -> release.withdrawn().isEmpty())
            .map(Release::publication)
            .filter(bundle -> !source.has(bundle.root()))
            .map(bundle -> bundle.component() + "@" + bundle.bundleVersion())
            .toList();
    add(
        names,
        "releases",
        "unless another member or a source has their bundles, publish each again, or withdraw it with 'mycelium release yank'",
        true);
    if (!names.isEmpty() && Files.notExists(fleet.root().resolve("publishing.key"))) {
      gaps.add(
          new Gap(
              "publishing.key: if that has signed them, run 'mycelium publish --replace' with a higher version",
              false));
    }
  }

  private void findGroupKeys(ReleaseLog releases) {
    gaps.addAll(
        GroupKeyGaps.of(
            fleet,
            releases
                .bundles()
                .filter(release -> release.withdrawn().isEmpty())
                .map(release -> release.verified().manifest())
                .filter(ConfidentialFiles::isIn)
                .toList()));
  }

  private void findLogFiles(boolean isLater) {
    JournalReader journal = store.reader();
    SealedFiles files = SealedFiles.in(LocalLog.sealedFolders(fleet, journal));
    SealLog.State seals = new SealLog(journal).current();
    Predicate<String> isGivenUp = givenUp(fleet, journal);
    List<String> missing = new ArrayList<>();
    List<String> outside = new ArrayList<>();
    List<String> unfreed = new ArrayList<>();
    List<String> givenUp = new ArrayList<>();
    try (ArchivedJournal all = new ArchivedJournal(journal, fleet.archives())) {
      all.missing().forEach(file -> missing.add(String.valueOf(file.getFileName())));
    }
    for (SealEvent.Seal seal : seals.seals()) {
      Optional<Path> file = files.find(seal);
      if (file.isPresent()) {
        file.filter(path -> !path.startsWith(fleet.archives()))
            .ifPresent(path -> outside.add(String.valueOf(path.getParent())));
      } else if (isLater && seal.lastIndex() > seals.freedIndex()) {
        unfreed.add(seal.name());
      } else if (isGivenUp.test(seal.name())) {
        givenUp.add(seal.name());
      } else {
        missing.add(seal.name());
      }
    }
    add(
        missing,
        "archives or sealed files",
        "unless another member has them, restore journal.sealed-folder, or put them into archive/ in the fleet directory",
        true);
    add(unfreed, "new sealed files", "the fleet writes them again from the journal", false);
    add(givenUp, "sealed files that were given up", "the event log is not whole", false);
    if (!outside.isEmpty()) {
      gaps.add(
          new Gap(
              "%d sealed files that are not in the backup but in %s: copy that folder too"
                  .formatted(outside.size(), outside.getFirst()),
              false));
    }
  }

  /** Tells by its name whether the operator has given up a sealed file. */
  static Predicate<String> givenUp(FleetDirectory fleet, JournalReader journal) {
    Config own = OperatorFile.read(fleet.root().resolve(FleetDirectory.OPERATOR_FILE));
    Set<String> ignored = new HashSet<>(ProblemSettings.from(own).ignore());
    new SettingLog(journal)
        .latest()
        .values()
        .forEach(
            (id, value) -> {
              if (id.component().isEmpty() && id.key().equals("problems.ignore")) {
                ignored.addAll(ProblemSettings.from(LiveKeys.with(own, id.key(), value)).ignore());
              }
            });
    return name -> ignored.contains(ProblemSettings.lossOf(name));
  }

  private void add(List<String> names, String kind, String remedy, boolean failsCheck) {
    if (!names.isEmpty()) {
      gaps.add(
          new Gap(
              "%d %s (%s): %s".formatted(names.size(), kind, String.join(", ", names), remedy),
              failsCheck));
    }
  }
}
