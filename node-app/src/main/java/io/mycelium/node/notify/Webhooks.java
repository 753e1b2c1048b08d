package io.mycelium.node.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.KeyValueStore;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.FleetFileApi;
import io.mycelium.fleet.routes.NotifyApi.WebhookBody;
import io.mycelium.node.secret.Encrypted;
import io.mycelium.node.secret.FleetSecrets;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The stored webhooks of the fleet. Calls block, and throw their refusals. */
public final class Webhooks {
  /** The name of the core's key-value store. */
  public static final String STORE = "webhooks";

  /** The principal of the writes that no request causes. */
  public static final String CORE = "core:notify";

  static final int MAX_WEBHOOKS = FleetFileApi.MAX_WEBHOOKS;

  private static final String NAME = "[a-z0-9][a-z0-9-]{0,62}";
  private static final int MAX_CONFLICTS = 20;
  private static final int KEY_BYTES = 32;

  private final Function<String, KeyValueStore> store;
  private final FleetSecrets secrets;
  private final SecureRandom random;
  private final Fleet fleet;

  /**
   * The parts of the fleet that webhooks need.
   *
   * @param checkJournal throws while the journal is down, which the store would notice only slowly
   * @param lastBatch the end of the {@link NoticeLog}
   * @param lastIndex the end of the journal's feed
   */
  public record Fleet(Runnable checkJournal, LongSupplier lastBatch, LongSupplier lastIndex) {}

  /**
   * @param store the key-value store, written in the name of a principal
   */
  public Webhooks(
      Function<String, KeyValueStore> store,
      FleetSecrets secrets,
      SecureRandom random,
      Fleet fleet) {
    this.store = store;
    this.secrets = secrets;
    this.random = random;
    this.fleet = fleet;
  }

  List<Webhook> all() {
    return available(() -> store.apply(CORE).list("")).stream().map(Webhooks::decoded).toList();
  }

  Optional<Webhook> find(String name) {
    return all().stream().filter(hook -> hook.name().equals(name)).findFirst();
  }

  Webhook require(String name) {
    return find(name)
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.NOT_FOUND,
                    "there is no webhook '%s'; 'mycelium notify list' shows them, and an admin adds one with 'mycelium notify add'"
                        .formatted(shown(name))));
  }

  /** Refuses a webhook that a job can't name now. */
  public void requireUsable(String name) {
    var _ = require(name);
  }

  /** The webhooks that keep failing, and a number of webhooks near the limit. */
  public List<Problem> problems(Instant now) {
    List<Webhook> all = all();
    List<Problem> found = new ArrayList<>();
    all.forEach(hook -> hook.problem().ifPresent(found::add));
    if (all.size() > MAX_WEBHOOKS * 0.8) {
      found.add(
          ProblemCode.CAP_NEAR.of(
              "cap/webhooks",
              now,
              "the fleet has %d of at most %d webhooks".formatted(all.size(), MAX_WEBHOOKS),
              "remove one with 'mycelium notify remove NAME'"));
    }
    return found;
  }

  /** Refuses a request as {@link #add} would, if the fleet then has so many webhooks. */
  void check(WebhookBody body, int count) {
    if (!body.name().matches(NAME)) {
      throw new IllegalArgumentException(
          "webhook name '%s' is not 1 to 63 small letters, digits and hyphens, like on-call"
              .formatted(shown(body.name())));
    }
    String format = Objects.requireNonNullElse(body.format(), "");
    if (!List.of("", Webhook.JSON, Webhook.TEXT).contains(format)) {
      throw new IllegalArgumentException(
          "format '%s' is unknown; give json, or text for Slack and Mattermost"
              .formatted(shown(format)));
    }
    if (!body.url().isEmpty()) {
      var _ = WebhookUrl.parse(body.url());
    }
    if (count > MAX_WEBHOOKS) {
      throw new ApiException(
          ApiError.CONFLICT,
          "the fleet would have %d webhooks, the limit is %d; remove one"
              .formatted(count, MAX_WEBHOOKS));
    }
  }

  /** Adds or changes a webhook. A changed one keeps its key and the notices that wait for it. */
  Webhook add(WebhookBody body, Principal who) {
    check(body, 1 + (int) all().stream().filter(hook -> !hook.name().equals(body.name())).count());
    change(
        body.name(),
        who.name(),
        known ->
            Optional.of(known.map(hook -> changed(hook, body)).orElseGet(() -> created(body))));
    return require(body.name());
  }

  private Webhook created(WebhookBody body) {
    if (body.url().isEmpty()) {
      throw new IllegalArgumentException(
          "webhook '%s' is new, so it needs a URL; give one".formatted(body.name()));
    }
    return new Webhook(
        body.name(),
        format(body, Webhook.JSON),
        Objects.requireNonNullElse(body.problems(), true),
        sealedUrl(body),
        newKey(body.name()),
        fleet.lastIndex().getAsLong(),
        Heartbeat.normalized(body.heartbeat()),
        new Webhook.Progress(fleet.lastBatch().getAsLong(), false, "", 0, null, ""));
  }

  private Webhook changed(Webhook hook, WebhookBody body) {
    boolean problems = Objects.requireNonNullElse(body.problems(), hook.problems());
    Webhook.Progress progress = hook.progress();
    Webhook next =
        new Webhook(
            hook.name(),
            format(body, hook.format()),
            problems,
            body.url().isEmpty() || hasUrl(hook, body.url()) ? hook.url() : sealedUrl(body),
            body.url().isEmpty() || key(hook).isPresent() ? hook.key() : newKey(hook.name()),
            hook.feed(),
            body.heartbeat() == null ? hook.heartbeat() : Heartbeat.normalized(body.heartbeat()),
            progress.at(progress.through()).introduced(progress.introduced() && hook.problems()));
    if (next.isSetLike(hook)) {
      return hook;
    }
    if (!body.replace()) {
      throw new ApiException(
          ApiError.CONFLICT,
          "webhook '%s' exists with another URL or other options; give --replace to change it"
              .formatted(hook.name()));
    }
    return next;
  }

  private static String format(WebhookBody body, String orElse) {
    return body.format() == null || body.format().isEmpty() ? orElse : body.format();
  }

  void remove(String name, Principal who) {
    change(name, who.name(), _ -> Optional.empty());
  }

  /** Stores the progress of a webhook, unless it was changed or removed meanwhile. */
  void advance(Webhook hook, UnaryOperator<Webhook.Progress> step) {
    change(
        hook.name(),
        CORE,
        known ->
            known.map(now -> now.isSetLike(hook) ? now.with(step.apply(now.progress())) : now));
  }

  private void change(String name, String principal, UnaryOperator<Optional<Webhook>> change) {
    KeyValueStore entries = store.apply(principal);
    for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
      if (available(() -> tryChange(entries, name, change))) {
        return;
      }
    }
    throw new ApiException(
        ApiError.OVERLOADED, "others keep changing webhook '%s'; try again".formatted(name));
  }

  private static boolean tryChange(
      KeyValueStore entries, String name, UnaryOperator<Optional<Webhook>> change) {
    Optional<KeyValueStore.Entry> entry = entries.get(name);
    Optional<Webhook> before = entry.filter(is -> !is.deleted()).map(Webhooks::decoded);
    Optional<Webhook> after = change.apply(before);
    long version = entry.map(KeyValueStore.Entry::version).orElse(0L);
    return after.equals(before)
        || after
                .map(hook -> entries.put(name, Json.write(hook).getBytes(UTF_8), version))
                .orElseGet(() -> entries.delete(name, version))
            instanceof KeyValueStore.WriteResult.Written;
  }

  /** The URL; empty if no reachable node has the fleet's key for it. */
  Optional<URI> url(Webhook hook) {
    return open(hook.name() + "/url", hook.url())
        .map(url -> WebhookUrl.parse(new String(url, UTF_8)));
  }

  /** The signing key, likewise. A node that lacks the fleet's key fetches and keeps it. */
  Optional<byte[]> key(Webhook hook) {
    return open(hook.name() + "/key", hook.key());
  }

  /** The URLs and the signing keys, for a replacement of the key for secrets. */
  public List<Encrypted> encrypted() {
    List<Encrypted> values = new ArrayList<>();
    for (Webhook hook : all()) {
      Consumer<Principal> again =
          who -> change(hook.name(), who.name(), known -> known.map(this::sealedAgain));
      for (String sealed : List.of(hook.url(), hook.key())) {
        values.add(
            Encrypted.of("webhook " + hook.name(), Base64.getDecoder().decode(sealed), again));
      }
    }
    return values;
  }

  private Webhook sealedAgain(Webhook hook) {
    return new Webhook(
        hook.name(),
        hook.format(),
        hook.problems(),
        sealAgain(hook.name() + "/url", hook.url()),
        sealAgain(hook.name() + "/key", hook.key()),
        hook.feed(),
        hook.heartbeat(),
        hook.progress());
  }

  private String sealAgain(String path, String sealed) {
    return Base64.getEncoder()
        .encodeToString(secrets.sealAgain(CORE + "/" + path, Base64.getDecoder().decode(sealed)));
  }

  boolean hasUrl(Webhook hook, String url) {
    return url(hook).equals(Optional.of(WebhookUrl.parse(url)));
  }

  private String sealedUrl(WebhookBody body) {
    return seal(body.name() + "/url", body.url().getBytes(UTF_8));
  }

  private String newKey(String name) {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    return seal(name + "/key", key);
  }

  private String seal(String path, byte[] value) {
    return Base64.getEncoder().encodeToString(secrets.seal(CORE + "/" + path, value));
  }

  private Optional<byte[]> open(String path, String sealed) {
    return secrets.open(CORE + "/" + path, Base64.getDecoder().decode(sealed));
  }

  /** A URL that was given in the wrong place must not be repeated. */
  private static String shown(String word) {
    return word.contains("/") ? "(a URL)" : Notice.cut(word, 80);
  }

  private static Webhook decoded(KeyValueStore.Entry entry) {
    return Records.read(Json.readObject(entry.value(), "a stored webhook"), Webhook.class);
  }

  private <T> T available(Supplier<T> call) {
    try {
      fleet.checkJournal().run();
      return call.get();
    } catch (JournalUnavailableException | UncheckedIOException e) {
      throw new UnavailableException(
          "the webhooks are unavailable; try again: " + e.getMessage(), e);
    }
  }
}
