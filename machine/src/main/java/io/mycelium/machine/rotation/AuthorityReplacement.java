package io.mycelium.machine.rotation;

import io.mycelium.audit.proof.AuthorityLink;
import io.mycelium.audit.proof.CheckpointFile;
import io.mycelium.audit.proof.RootChain;
import io.mycelium.audit.proof.Succession;
import io.mycelium.cluster.Authorities;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.KeyGroup;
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
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces the certificate authority, on a member's machine. The new key waits in {@code
 * authority/next-N}, and issues nothing before all running members trust it.
 */
public final class AuthorityReplacement {
  /** The remedy for a succession that is too long. */
  public static final String SHORTEN =
      "run 'mycelium keys replace authority --forget-roots'; if that is not enough, as after some 2,000 authorities, move to a new fleet";

  /** The longest succession without the root's signatures. */
  public static final int MAX_DRAFT_BYTES =
      Succession.MAX_BYTES - KeyGroup.MAX_KEYS * CoseSign.MAX_SIGNER_BYTES;

  private static final int KEPT_ROOT_BYTES = Succession.MAX_BYTES / 4;
  private static final String PENDING = "next-";

  private final FleetDirectory fleet;
  private final AuthorityFiles files;
  private final SharedRecords store;
  private final ReleaseLog log;
  private final Set<String> revoked;
  private final InstantSource clock;

  /**
   * The operator's choices.
   *
   * @param included the successions of machines that know authorities which this one lacks
   * @param forgetRoots whether the oldest roots are left out
   */
  public record Terms(List<Succession> included, boolean forgetRoots, Draft draft) {
    /** No choice. */
    public static final Terms USUAL = new Terms(List.of(), false, Draft.NONE);
  }

  /** The file in which the root signs. */
  public enum Draft {
    /** There is none. An earlier draft keeps its key unless the root signs. */
    NONE,
    /** The draft is written now, and takes the place of an earlier draft. */
    NEW,
    /** The draft exists, and its key is kept. */
    WRITTEN
  }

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
      Terms terms,
      Function<Succession, Optional<Succession>> signing,
      Spread spread,
      Consumer<String> done)
      throws IOException {
    SuccessionRecord record = new SuccessionRecord(files, store);
    spread.toAll(Spread.Step.CHECK);
    record.sync(log.root());
    take(terms.included(), record);
    if (!isPending(files.authorities())) {
      Optional<Succession> signed = propose(terms, earlier(terms, record), signing, done);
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

  /** About the length of the succession that a replacement would have now. */
  public static long nextBytes(FleetDirectory fleet, ReleaseLog log) {
    return new AuthorityFiles(fleet)
        .succession()
        .map(own -> own.encoded().length + RootChain.bytesFrom(log, own.chain().newest() + 1))
        .orElseGet(() -> RootChain.bytesFrom(log, 1));
  }

  /**
   * Whether the journal was restored under the current authority, which may have had a successor.
   */
  public boolean isRestored() {
    Instant made =
        files.authorities().current().getNotBefore().toInstant().plus(FleetAuthority.CLOCK_MARGIN);
    return fleet.nodeNames().stream()
        .map(name -> CheckpointFile.restoreOf(fleet.node(name)))
        .anyMatch(made::isBefore);
  }

  private static Path pending(FleetDirectory fleet, int number) {
    return fleet.authority().resolve(PENDING + number);
  }

  private boolean isPending(Authorities authorities) throws IOException {
    Path folder = pending(fleet, authorities.all().size());
    return Files.exists(folder)
        && IdentityFiles.loadAuthorityCertificate(folder).equals(authorities.current());
  }

  /** Has the root sign for the next authority, whose key is on disk afterwards. */
  private Optional<Succession> propose(
      Terms terms,
      List<AuthorityLink> earlier,
      Function<Succession, Optional<Succession>> signing,
      Consumer<String> done)
      throws IOException {
    int number = earlier.size() + 1;
    Path folder = pending(fleet, number);
    if (terms.draft() == Draft.WRITTEN && Files.exists(folder)) {
      return signing.apply(
          draft(terms, earlier, IdentityFiles.loadAuthority(fleet.fleet(), folder)));
    }
    // The key of an abandoned attempt may have been copied since.
    FleetAuthority next =
        FleetAuthority.create(fleet.fleet(), number, clock.instant(), new SecureRandom());
    Succession draft = draft(terms, earlier, next);
    done.accept(
        terms.draft() == Draft.NEW && Files.exists(folder)
            ? "made the new key; an earlier draft can't be used any more"
            : "made the new key");
    if (terms.draft() != Draft.NONE) {
      keep(next, number);
      return signing.apply(draft);
    }
    Optional<Succession> signed = signing.apply(draft);
    keep(next, number);
    return signed;
  }

  /** INVARIANT: a pending folder is whole, because it comes and goes by a rename. */
  private void keep(FleetAuthority next, int number) throws IOException {
    deletePending(number);
    Path draft = scratch();
    PrivateFiles.createDirectories(draft);
    IdentityFiles.save(next, draft);
    DurableFile.force(draft);
    AtomicFile.rename(draft, pending(fleet, number));
    DurableFile.force(fleet.authority());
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

  /** All authorities that a machine may know, so that each of them can take the next. */
  private List<AuthorityLink> earlier(Terms terms, SuccessionRecord record) {
    Map<X509Certificate, AuthorityLink> links = new LinkedHashMap<>();
    Stream.concat(
            files
                .succession()
                .map(Succession::links)
                .orElseGet(() -> List.of(firstLink()))
                .stream(),
            Stream.concat(record.genuine(log.root()).stream(), terms.included().stream())
                .flatMap(other -> other.links().stream()))
        .forEach(link -> links.putIfAbsent(link.authority(), link));
    return List.copyOf(links.values());
  }

  /** A later succession is taken first, so that the nodes which joined under it can return. */
  private void take(List<Succession> included, SuccessionRecord record) {
    boolean taken = false;
    for (Succession other : included) {
      Optional<String> fault = other.fault(fleet.fleet(), log.firstKey());
      if (fault.isPresent()) {
        throw new WardenException(
            "the file of --include is refused: %s; copy authority/endorsement from a machine of this fleet"
                .formatted(fault.get()));
      }
      taken |= files.install(other, log.root()).isEmpty();
    }
    if (taken) {
      record.sync(log.root());
      throw new WardenException(
          "this machine now knows the later authority; repeat the command once 'mycelium get nodes' shows the nodes that joined after the backup, or they must join again");
    }
  }

  private Succession draft(Terms terms, List<AuthorityLink> earlier, FleetAuthority next) {
    RootChain all =
        RootChain.of(log, files.succession().map(own -> own.chain().oldest()).orElse(1L));
    RootChain chain = terms.forgetRoots() ? all.shortenedTo(KEPT_ROOT_BYTES) : all;
    Optional<String> refusal = files.refusal(chain, log.root());
    if (refusal.isPresent()) {
      throw new WardenException(
          "the release log lacks a root that this machine knows: " + refusal.get());
    }
    Succession draft =
        Succession.draft(chain, earlier, next, nodes(false).keySet(), nodes(true).keySet());
    if (draft.encoded().length > MAX_DRAFT_BYTES) {
      throw new WardenException(
          "the root's statement would have %d bytes, the limit is %d; %s"
              .formatted(draft.encoded().length, MAX_DRAFT_BYTES, SHORTEN));
    }
    return draft;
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
