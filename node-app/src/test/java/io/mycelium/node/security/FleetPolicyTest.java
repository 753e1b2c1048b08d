package io.mycelium.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Registration;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.api.UnavailableException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class FleetPolicyTest {

  private static final Principal ADA = new Principal("ada", Role.ADMIN);
  private static final List<Map<String, String>> TASK =
      List.of(Map.of("action", "task", "component.name", "acme"));

  private final List<PolicyVersions.Version> history = new ArrayList<>();
  private final List<Consumer<KeyValueStore.Entry>> watchers = new ArrayList<>();
  private final List<String> records = new ArrayList<>();

  /** The engine is down when none is left. */
  private final Deque<FleetPolicy.Answer> answers = new ArrayDeque<>();

  private final FleetPolicy policy = node();

  private FleetPolicy node() {
    return new FleetPolicy(
        _ -> new Store(),
        () -> history,
        _ -> Optional.ofNullable(answers.poll()).orElseThrow(() -> new IOException("it is down")),
        (type, fields) -> records.add(type + fields));
  }

  private void willAnswer(int status, String json) {
    answers.add(new FleetPolicy.Answer(status, json.replace('\'', '"').getBytes(UTF_8)));
  }

  private void set() {
    willAnswer(200, "{'allowed':true}");
    assertThat(policy.set("rules", ADA)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void denial_namesTheRule_andIsRecorded_onEveryNode() {
    FleetPolicy other = node();
    var _ = other.watch();
    assertThat(other.denial(TASK)).isEmpty();
    set();
    willAnswer(409, "{}");
    willAnswer(200, "{'allowed':false,'check':0,'rule':'no-acme','error':''}");

    assertThat(other.denial(TASK))
        .contains("rule 'no-acme' of security policy 1 denies this task of acme");
    assertThat(records.getLast()).contains("policy.denied", "rule=no-acme");
  }

  @Test
  void denial_withoutAVerdict_failsClosed_untilThePolicyIsCleared() {
    set();
    FleetPolicy restarted = node();
    willAnswer(500, "{'allowed':true}");
    willAnswer(200, "{}");
    willAnswer(200, "not JSON");

    for (int i = 0; i < 4; i++) {
      assertThatThrownBy(() -> restarted.denial(TASK))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("mycelium policy clear");
    }
    assertThat(restarted.clear(ADA)).isInstanceOf(Outcome.Done.class);
    assertThat(restarted.denial(TASK)).isEmpty();
    assertThat(records.getLast()).contains("policy.cleared", "principal=ada");
  }

  @Test
  void set_rulesThatTheEngineHasNotAccepted_changesNothing() {
    willAnswer(400, "{'error':{'message':'too costly'}}");

    assertThat(policy.set("x", ADA))
        .isEqualTo(new Outcome.Refused(Outcome.Reason.INVALID, "too costly"));
    assertThat(policy.set("x", ADA).toString()).contains("UNAVAILABLE", "it is down");
    assertThat(history).isEmpty();
  }

  private final class Store implements KeyValueStore {
    @Override
    public WriteResult put(String key, byte[] value, long expectedVersion) {
      assertThat(expectedVersion).isEqualTo(history.size());
      long version = expectedVersion + 1;
      history.add(new PolicyVersions.Version(version, new String(value, UTF_8), "", Instant.EPOCH));
      watchers.forEach(each -> each.accept(new Entry(key, value, version, value.length == 0)));
      return new WriteResult.Written(version);
    }

    @Override
    public WriteResult delete(String key, long expectedVersion) {
      return put(key, new byte[0], expectedVersion);
    }

    @Override
    public Registration watch(String prefix, Consumer<Entry> listener) {
      watchers.add(listener);
      return () -> watchers.remove(listener);
    }

    @Override
    public Optional<Entry> get(String key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<Entry> list(String prefix) {
      throw new UnsupportedOperationException();
    }
  }
}
