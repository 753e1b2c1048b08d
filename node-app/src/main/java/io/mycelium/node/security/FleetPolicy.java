package io.mycelium.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Registration;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.SecurityApi.SecurityPolicyFacts;
import io.mycelium.node.api.PolicyControl;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The security policy as one node knows and enforces it. The core holds the text, so that it can be
 * cleared without the engine.
 *
 * <p>INVARIANT: an action is allowed only if no policy is set, or the engine has said so.
 */
public final class FleetPolicy implements PolicyControl, PolicyGate {

  private static final String KEY = "rules";
  private static final int MAX_WRITES = 8;
  private static final int INVALID = 400;
  private static final int NOT_COMPILED = 409;

  private final Function<String, KeyValueStore> store;
  private final Supplier<List<PolicyVersions.Version>> history;
  private final Engine engine;
  private final BiConsumer<String, Map<String, ?>> record;

  /** Null until this node has read whether there is a policy. */
  private volatile @Nullable Known known;

  /** Evaluates rules. */
  @FunctionalInterface
  public interface Engine {
    /** Answers a request with {@code checks}, and {@code rules} or their {@code digest}. */
    Answer check(Map<String, Object> request) throws IOException;
  }

  /** An HTTP status and a JSON body. */
  public record Answer(int status, byte[] body) {}

  private record Known(long version, String rules, String digest) {}

  /**
   * @param store the policy's store, written in the name of a principal
   * @param record appends an audit record with a type and fields
   */
  public FleetPolicy(
      Function<String, KeyValueStore> store,
      Supplier<List<PolicyVersions.Version>> history,
      Engine engine,
      BiConsumer<String, Map<String, ?>> record) {
    this.store = store;
    this.history = history;
    this.engine = engine;
    this.record = record;
  }

  /** Follows the changes that other nodes make. */
  public Registration watch() {
    return store
        .apply("core:security")
        .watch(KEY, entry -> learn(entry.version(), new String(entry.value(), UTF_8)));
  }

  private synchronized Known learn(long version, String rules) {
    Known now = known;
    if (now == null || version > now.version()) {
      now = new Known(version, rules, Digest.of(rules.getBytes(UTF_8)).hex());
      known = now;
    }
    return now;
  }

  private Known current() {
    Known now = known;
    return now == null ? read() : now;
  }

  private Known read() {
    List<PolicyVersions.Version> all = available(history);
    return all.isEmpty() ? learn(0, "") : learn(all.getLast().number(), all.getLast().rules());
  }

  @Override
  public long version() {
    Known now = current();
    return now.rules().isEmpty() ? 0 : now.version();
  }

  @Override
  public Optional<String> denial(List<Map<String, String>> checks) {
    if (checks.isEmpty()) {
      return Optional.empty();
    }
    Known policy = current();
    if (policy.rules().isEmpty()) {
      return Optional.empty();
    }
    JsonNode verdict = verdict(policy, checks);
    if (verdict.path("allowed").booleanValue()) {
      return Optional.empty();
    }
    Map<String, String> facts = checks.get(verdict.path("check").asInt());
    String rule = verdict.path("rule").asText();
    String error = verdict.path("error").asText();
    record.accept(
        "policy.denied",
        Map.of("rule", rule, "policy", policy.version(), "error", error, "facts", facts));
    return Optional.of(
        "rule '%s' of security policy %d denies this %s of %s%s"
            .formatted(
                rule,
                policy.version(),
                facts.get("action"),
                facts.get("component.name"),
                error.isEmpty() ? "" : ", because it can't be evaluated: " + error));
  }

  private JsonNode verdict(Known policy, List<Map<String, String>> checks) {
    try {
      Answer answer = engine.check(Map.of("digest", policy.digest(), "checks", checks));
      if (answer.status() == NOT_COMPILED) {
        answer = engine.check(Map.of("rules", policy.rules(), "checks", checks));
      }
      return successful(answer);
    } catch (IOException e) {
      throw new UnavailableException(
          ("security policy %d is set, but %s can't answer: %s; repair it, or have an admin run"
                  + " 'mycelium policy clear'")
              .formatted(policy.version(), Protocol.POLICY_ENGINE, e.getMessage()),
          e);
    }
  }

  private static JsonNode successful(Answer answer) throws IOException {
    JsonNode body = Json.MAPPER.readTree(answer.body());
    if (answer.status() != 200 || !body.has("allowed")) {
      throw new IOException(error(answer));
    }
    return body;
  }

  private static String error(Answer answer) throws IOException {
    return Json.MAPPER.readTree(answer.body()).at("/error/message").asText("it gave no verdict");
  }

  @Override
  public List<Resource> versions() {
    return available(history).stream().map(FleetPolicy::shown).toList();
  }

  private static Resource shown(PolicyVersions.Version version) {
    return Resource.of(
        Long.toString(version.number()),
        new SecurityPolicyFacts.Listed(
            version.number(),
            version.rules().isEmpty() ? "cleared" : "set",
            version.principal(),
            version.time(),
            version.rules()));
  }

  @Override
  public Outcome set(String rules, Principal who) {
    try {
      Answer compiled = engine.check(Map.of("rules", rules));
      if (compiled.status() == INVALID) {
        return new Outcome.Refused(Outcome.Reason.INVALID, error(compiled));
      }
      var _ = successful(compiled);
    } catch (IOException e) {
      return new Outcome.Refused(
          Outcome.Reason.UNAVAILABLE,
          ("nothing was changed, because %s can't check the rules: %s;"
                  + " 'mycelium release install-bundled %s' publishes it")
              .formatted(Protocol.POLICY_ENGINE, e.getMessage(), Protocol.POLICY_ENGINE));
    }
    return write(
        rules, who, version -> store.apply(who.name()).put(KEY, rules.getBytes(UTF_8), version));
  }

  @Override
  public Outcome clear(Principal who) {
    return write("", who, version -> store.apply(who.name()).delete(KEY, version));
  }

  private Outcome write(
      String rules, Principal who, LongFunction<KeyValueStore.WriteResult> write) {
    for (int i = 0; i < MAX_WRITES; i++) {
      Known before = read();
      if (before.rules().equals(rules)) {
        return Outcome.done("policy", new SecurityPolicyFacts.Written(before.version(), false));
      }
      if (available(() -> write.apply(before.version()))
          instanceof KeyValueStore.WriteResult.Written(long version)) {
        var _ = learn(version, rules);
        record.accept(
            rules.isEmpty() ? "policy.cleared" : "policy.set",
            Map.of("policy", version, "principal", who.name()));
        return Outcome.done("policy", new SecurityPolicyFacts.Written(version, true));
      }
    }
    return new Outcome.Refused(
        Outcome.Reason.CONFLICT, "others keep changing the security policy; try again");
  }

  private static <T> T available(Supplier<T> call) {
    try {
      return call.get();
    } catch (UncheckedIOException | JournalUnavailableException e) {
      throw new UnavailableException("the event log can't be reached: " + e.getMessage(), e);
    }
  }
}
