package io.mycelium.machine.join;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.routes.MachinesApi.JoinTokenOrder;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.persistence.SharedRecords;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The join tokens of a fleet. Only the hashes of their secrets are stored. */
public final class JoinTokens {
  /** The most tokens that a fleet stores. */
  public static final int MAX_TOKENS = 256;

  static final int MAX_USES = 1_024;
  static final Duration MAX_TTL = Duration.ofDays(365);

  private static final Duration MIN_ABSENCE = Duration.ofSeconds(10);
  private static final int ID_LENGTH = 12;
  private static final String REMEDY = "; create another with 'mycelium join-token create'";

  /** Ends the stored hash of a token that admits only workers. */
  private static final String FOR_WORKERS = ":worker";

  private final Records<Entry> records;
  private final InstantSource clock;

  /**
   * One token.
   *
   * @param expires an instant
   * @param zone the zone of the machines that use it; may be empty
   * @param authority whether they receive the authority's key
   * @param creator the name of the API token that created it
   * @param usedBy the ids of the nodes that it has admitted
   * @param promotable whether the fleet may make its workers members
   * @param enlists whether the fleet has made it, for the one worker that is to become a member
   * @param forgetAfterSeconds how long its workers may be lost; 0 unless they are ephemeral
   * @param created an instant; null if an older version has stored the token
   * @param changes counts the writes, so that a late copy of one never finds the text that it
   *     expects
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Entry(
      String sha256,
      String expires,
      int uses,
      String zone,
      boolean authority,
      String creator,
      List<String> usedBy,
      boolean promotable,
      boolean enlists,
      long forgetAfterSeconds,
      @Nullable String created,
      long changes) {
    public String id() {
      return sha256.substring(0, ID_LENGTH);
    }

    /** Whether the token admits only workers. */
    public boolean forWorkers() {
      return sha256.endsWith(FOR_WORKERS);
    }

    /** Whether it admits no further machine, so that it makes room for a new token. */
    public boolean isSpent(Instant now) {
      return hasExpired(now) || (!enlists && usedBy.size() >= uses);
    }

    boolean hasExpired(Instant now) {
      return !now.isBefore(Instant.parse(expires));
    }

    Entry withUsers(List<String> nodes) {
      return new Entry(
          sha256,
          expires,
          uses,
          zone,
          authority,
          creator,
          nodes,
          promotable,
          enlists,
          forgetAfterSeconds,
          created,
          changes + 1);
    }
  }

  public JoinTokens(SharedRecords store, InstantSource clock) {
    this.records = new Records<>(store, RecordCopies.JOIN_TOKENS, Entry.class);
    this.clock = clock;
  }

  /** The public name of a token. */
  public static String idOf(String secret) {
    return ApiToken.hash(secret).substring(0, ID_LENGTH);
  }

  /** Stores a new token. At the limit, expired ones make room, or else the oldest used-up one. */
  public Entry create(String secret, JoinTokenOrder order, String creator) {
    Duration ttl = Duration.ofSeconds(order.ttlSeconds());
    if (!ttl.isPositive() || ttl.compareTo(MAX_TTL) > 0) {
      throw new ApiException(
          ApiError.INVALID,
          "the token would last %d s; choose 1 s to %d days"
              .formatted(order.ttlSeconds(), MAX_TTL.toDays()));
    }
    if (order.uses() < 1 || order.uses() > MAX_USES) {
      throw new ApiException(
          ApiError.INVALID,
          "the token would have %d uses; choose 1 to %d".formatted(order.uses(), MAX_USES));
    }
    Machine.requireZone(order.zone());
    boolean worker = order.forWorkers();
    if (worker && order.authority()) {
      throw new ApiException(
          ApiError.INVALID,
          "a worker never gets the authority's key; give --worker or --authority, not both");
    }
    return store(
        new Entry(
            ApiToken.hash(secret) + (worker ? FOR_WORKERS : ""),
            clock.instant().plus(ttl).truncatedTo(ChronoUnit.MILLIS).toString(),
            order.uses(),
            order.zone(),
            order.authority(),
            creator,
            List.of(),
            Boolean.TRUE.equals(order.promotable()),
            false,
            absenceOf(order),
            clock.instant().toString(),
            0));
  }

  private static long absenceOf(JoinTokenOrder order) {
    Long seconds = order.forgetAfterSeconds();
    if (seconds == null) {
      return 0;
    }
    if (seconds < MIN_ABSENCE.toSeconds() || seconds > MAX_TTL.toSeconds()) {
      throw new ApiException(
          ApiError.INVALID,
          "its workers would be forgotten after %d s; choose %d s to %d days"
              .formatted(seconds, MIN_ABSENCE.toSeconds(), MAX_TTL.toDays()));
    }
    if (Boolean.TRUE.equals(order.promotable())) {
      throw new ApiException(
          ApiError.INVALID,
          "only the root removes a promoted worker; give --ephemeral or --promotable, not both");
    }
    return seconds;
  }

  /** Stores a token with which one worker, and nobody else, can become a member. */
  public Entry createFor(String secret, String worker, Duration ttl) {
    String expires = clock.instant().plus(ttl).truncatedTo(ChronoUnit.MILLIS).toString();
    return store(
        new Entry(
            ApiToken.hash(secret),
            expires,
            1,
            "",
            false,
            "core:promotion",
            List.of(worker),
            false,
            true,
            0,
            clock.instant().toString(),
            0));
  }

  private Entry store(Entry entry) {
    makeRoom();
    if (!records.put(entry.id(), null, entry)) {
      throw new ApiException(ApiError.CONFLICT, "the token's id is taken; try again");
    }
    return entry;
  }

  private void makeRoom() {
    Map<String, Records.Read<Entry>> all = records.all();
    if (all.size() >= MAX_TOKENS) {
      all.values()
          .removeIf(
              each ->
                  each.value().hasExpired(clock.instant())
                      && records.delete(each.value().id(), each));
    }
    // A machine whose join was interrupted may still repeat its use of a recent one.
    Iterator<Records.Read<Entry>> spent =
        all.values().stream()
            .filter(each -> each.value().isSpent(clock.instant()))
            .sorted(Comparator.comparing(each -> Objects.toString(each.value().created(), "")))
            .toList()
            .iterator();
    while (all.size() >= MAX_TOKENS && spent.hasNext()) {
      Records.Read<Entry> oldest = spent.next();
      if (records.delete(oldest.value().id(), oldest)) {
        all.remove(oldest.value().id());
      }
    }
    if (all.size() >= MAX_TOKENS) {
      throw new ApiException(
          ApiError.CONFLICT,
          "the fleet has %d join tokens, the limit is %d; delete one with 'mycelium join-token revoke'"
              .formatted(all.size(), MAX_TOKENS));
    }
  }

  public List<Entry> all() {
    return records.all().values().stream().map(Records.Read::value).toList();
  }

  /** The token that this secret names, if there is one. */
  public List<Entry> named(String secret) {
    return records.get(idOf(secret)).map(Records.Read::value).stream().toList();
  }

  /** Deletes a token; the machines that it has admitted stay. */
  public Entry revoke(String id) {
    while (true) {
      Records.Read<Entry> read =
          records
              .get(id)
              .orElseThrow(
                  () ->
                      new ApiException(
                          ApiError.NOT_FOUND,
                          "there is no join token with this id; 'mycelium join-token list' shows the ids"));
      if (records.delete(id, read)) {
        return read.value();
      }
    }
  }

  /** The token with this secret, if it admits the node now; a node may repeat its own use. */
  static Entry usable(List<Entry> tokens, String secret, String node, Instant now) {
    String hash = ApiToken.hash(secret);
    Entry token =
        tokens.stream()
            .filter(each -> each.sha256().startsWith(hash))
            .findFirst()
            .orElseThrow(
                () ->
                    refused("the fleet does not know this join token: it is wrong or was revoked"));
    if (token.hasExpired(now)) {
      throw refused("join token %s expired at %s".formatted(token.id(), token.expires()));
    }
    if (token.usedBy().size() >= token.uses() && !token.usedBy().contains(node)) {
      throw refused(
          "join token %s is used up: it has admitted %d of %d machines"
              .formatted(token.id(), token.usedBy().size(), token.uses()));
    }
    return token;
  }

  private static ApiException refused(String why) {
    return new ApiException(ApiError.FORBIDDEN, why + REMEDY);
  }

  /** Counts a use by the node, once. */
  void use(String secret, String node) {
    while (true) {
      Optional<Records.Read<Entry>> read = records.get(idOf(secret));
      Entry token =
          usable(read.map(Records.Read::value).stream().toList(), secret, node, clock.instant());
      List<String> users =
          Stream.concat(token.usedBy().stream(), Stream.of(node)).distinct().toList();
      if (records.put(token.id(), read.orElseThrow(), token.withUsers(users))) {
        return;
      }
    }
  }

  /** Takes back the use by a node that was not admitted after all. */
  void giveBack(String secret, String node) {
    while (true) {
      Records.Read<Entry> read = records.get(idOf(secret)).orElse(null);
      if (read == null) {
        return;
      }
      List<String> users =
          read.value().usedBy().stream().filter(each -> !each.equals(node)).toList();
      if (records.put(read.value().id(), read, read.value().withUsers(users))) {
        return;
      }
    }
  }
}
