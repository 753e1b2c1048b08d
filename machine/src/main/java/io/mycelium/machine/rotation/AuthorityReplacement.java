package io.mycelium.machine.rotation;

import io.mycelium.audit.proof.AuthorityLink;
import io.mycelium.audit.proof.Succession;
import io.mycelium.cluster.Authorities;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.join.JoinTokens;
import io.mycelium.machine.join.Roster;
import io.mycelium.persistence.SharedRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Replaces the certificate authority, on a member's machine. The new key waits in {@code
 * authority/next-N}, and issues nothing before all running members trust it.
 */
public final class AuthorityReplacement {
  private static final String PENDING = "next-";

  private final FleetDirectory fleet;
  private final AuthorityFiles files;
  private final SharedRecords store;
  private final ReleaseLog log;
  private final Set<String> revoked;
  private final InstantSource clock;

  /** A replacement under the current root of this log. */
  public AuthorityReplacement(
      FleetDirectory fleet, SharedRecords store, ReleaseLog log, InstantSource clock) {
    this.fleet = fleet;
    this.files = new AuthorityFiles(fleet);
    this.store = store;
    this.log = log;
    this.revoked =
        log.revokedNodes().stream().map(each -> each.node().value()).collect(Collectors.toSet());
    this.clock = clock;
  }

  /**
   * Takes all steps that are left.
   *
   * @param signing has the root sign a draft, or gives one that it has signed earlier; empty to
   *     stop there, with nothing changed
   * @param done is told each step that has ended
   * @return whether the authority was replaced
   */
  public boolean run(
      Function<Succession, Optional<Succession>> signing, Spread spread, Consumer<String> done)
      throws IOException {
    SuccessionRecord record = new SuccessionRecord(files, store);
    spread.toAll(Spread.Step.CHECK);
    record.sync(log.root());
    if (!isPending(files.authorities())) {
      FleetAuthority next = prepare();
      done.accept("made the new key");
      Optional<Succession> signed = signing.apply(draft(next));
      if (signed.isEmpty()) {
        return false;
      }
      requireCurrent(signed.get().authorities());
      // A node that joined after the last check would be shut out.
      deleteJoinTokens();
      requireCurrent(signed.get().authorities());
      record.publish(signed.get(), log.root());
      done.accept("stored the root's statement in the journal");
      record.sync(log.root());
    }
    spread.toAll(Spread.Step.AUTHORITY);
    done.accept("the running nodes trust the new authority");
    activate();
    done.accept("deleted the join tokens, and began to use the new key");
    spread.toAll(Spread.Step.CERTIFICATE);
    done.accept("the running nodes have new certificates");
    for (int number = 2; number <= files.authorities().all().size(); number++) {
      deletePending(number);
    }
    return true;
  }

  /** Whether this machine has begun a replacement that the fleet knows of, and not finished it. */
  public static boolean isUnfinished(FleetDirectory fleet) {
    return Files.exists(pending(fleet, new AuthorityFiles(fleet).authorities().all().size()));
  }

  private static Path pending(FleetDirectory fleet, int number) {
    return fleet.authority().resolve(PENDING + number);
  }

  private boolean isPending(Authorities authorities) throws IOException {
    Path folder = pending(fleet, authorities.all().size());
    return Files.exists(folder)
        && IdentityFiles.loadAuthorityCertificate(folder).equals(authorities.current());
  }

  /** INVARIANT: a folder of that name is whole, because it comes and goes by a rename. */
  private FleetAuthority prepare() throws IOException {
    int number = files.authorities().all().size() + 1;
    Path folder = pending(fleet, number);
    if (Files.notExists(folder)) {
      Path draft = scratch();
      PrivateFiles.createDirectories(draft);
      IdentityFiles.save(
          FleetAuthority.create(fleet.fleet(), number, clock.instant(), new SecureRandom()), draft);
      DurableFile.force(draft);
      AtomicFile.rename(draft, folder);
      DurableFile.force(fleet.authority());
    }
    return IdentityFiles.loadAuthority(fleet.fleet(), folder);
  }

  private void deletePending(int number) throws IOException {
    if (Files.exists(pending(fleet, number))) {
      Path scratch = scratch();
      AtomicFile.rename(pending(fleet, number), scratch);
      FileTree.delete(scratch);
    }
  }

  private Path scratch() throws IOException {
    Path scratch = fleet.authority().resolve(PENDING + "draft");
    FileTree.delete(scratch);
    return scratch;
  }

  private Succession draft(FleetAuthority next) {
    List<AuthorityLink> earlier =
        files.succession().map(Succession::links).orElseGet(() -> List.of(firstLink()));
    return Succession.draft(log, earlier, next, nodes(false).keySet(), nodes(true).keySet());
  }

  /** The first authority's key may be on the stolen machine, so a node vouches for it. */
  private AuthorityLink firstLink() {
    NodeIdentity node = fleet.identity(fleet.nodeIds().keySet().iterator().next());
    return AuthorityLink.of(node.authority(), node.certificate(), node.key(), log.firstKey().id());
  }

  /** The names of the fleet's workers, or of its other nodes, by id. */
  public Map<String, String> nodes(boolean workers) {
    Map<String, String> names = new TreeMap<>();
    if (!workers) {
      fleet.nodeIds().forEach((name, id) -> names.put(id, name));
    }
    roster().stream()
        .filter(each -> each.hasOnlyAWorkersKey() == workers)
        .forEach(each -> names.put(each.id(), each.name()));
    names.keySet().removeAll(revoked);
    return names;
  }

  private List<FleetMember> roster() {
    return new Roster(store, revoked::contains)
        .all().stream().filter(each -> !each.removed()).toList();
  }

  /** A draft may be days old, or come from another machine. */
  private void requireCurrent(Authorities signed) throws IOException {
    if (!isPending(signed)) {
      throw new WardenException(
          "this machine lacks the key of the draft's authority; run the command where the draft was made, or name a new file with --draft");
    }
    Map<String, String> shutOut = nodes(false);
    shutOut.keySet().removeAll(signed.members());
    // Ephemeral workers come and go faster than people sign.
    roster().stream()
        .filter(each -> each.hasOnlyAWorkersKey() && !each.ephemeral())
        .filter(each -> !signed.workers().contains(each.id()))
        .forEach(each -> shutOut.put(each.id(), each.name()));
    if (!shutOut.isEmpty()) {
      throw new WardenException(
          "%s joined after the root's statement was drafted, and would be shut out; repeat the command, with a new --draft if you gave one"
              .formatted(String.join(", ", shutOut.values())));
    }
  }

  /** A join token names the authority, so an earlier one is of use only to a thief. */
  private void deleteJoinTokens() {
    JoinTokens tokens = new JoinTokens(store, clock);
    tokens.all().forEach(token -> tokens.revoke(token.id()));
  }

  private void activate() throws IOException {
    deleteJoinTokens();
    Path key =
        pending(fleet, files.authorities().all().size()).resolve(IdentityFiles.AUTHORITY_KEY);
    DurableFile.replace(
        fleet.authority().resolve(IdentityFiles.AUTHORITY_KEY),
        Files.readAllBytes(key),
        DurableFile.OWNER_ONLY);
  }
}
