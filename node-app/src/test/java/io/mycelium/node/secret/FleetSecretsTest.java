package io.mycelium.node.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.context.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FleetSecretsTest {
  private static final ComponentId APP = new ComponentId("app");
  private static final Principal OLGA = new Principal("olga", Role.OPERATOR);
  private static final byte[] VALUE = "correct horse".getBytes(UTF_8);

  private final MemoryStore store = new MemoryStore();
  private final MemoryStore active = new MemoryStore();
  private final List<SecretKeys> reachable = new ArrayList<>();

  private Consumer<Digest> spread = _ -> {};
  @TempDir private Path folder;

  /** Starts a node; it answers others' requests for keys from now on. */
  private FleetSecrets node(String name) {
    SecretKeys keys =
        new SecretKeys(
            folder.resolve(name),
            digest -> reachable.stream().flatMap(peer -> peer.held(digest).stream()),
            key -> spread.accept(key));
    reachable.add(keys);
    return new FleetSecrets(
        _ -> store, new ActiveKey(_ -> active), keys, new SecureRandom(), () -> {});
  }

  @Test
  void secret_isStoredEncrypted_andOnlyItsComponentReadsIt() {
    FleetSecrets node = node("one");
    node.set(APP, "password", VALUE, OLGA);
    byte[] stored = store.get("app/password").orElseThrow().value();

    assertThat(node.port(APP).read("password")).hasValue(VALUE);
    assertThat(new String(stored, UTF_8)).doesNotContain("horse");
    assertThat(node.port(new ComponentId("other")).read("password")).isEmpty();
    store.put("other/password", stored, 0);
    assertThatThrownBy(() -> node.port(new ComponentId("other")).read("password"))
        .hasMessageContaining("damaged");
  }

  @Test
  void key_isFetchedByANodeThatJoins_andOutlivesItsMaker() throws IOException {
    node("one").set(APP, "password", VALUE, OLGA);
    node("two").watch(Runnable::run);
    reachable.clear();

    assertThat(node("two").port(APP).read("password")).hasValue(VALUE);
    node("three").set(APP, "token", VALUE, OLGA);
    assertThat(Files.readAllBytes(folder.resolve("three")))
        .isEqualTo(Files.readAllBytes(folder.resolve("one")));
  }

  @Test
  void theFirstKey_encryptsNothing_untilAnotherMemberHasIt() {
    FleetSecrets one = node("one");
    var _ = node("two");
    spread = _ -> fail("no member took the key");
    assertThatThrownBy(() -> one.set(APP, "password", VALUE, OLGA)).hasMessageContaining("took");
    assertThatThrownBy(() -> one.seal("webhook", VALUE)).hasMessageContaining("took");
    assertThat(one.list()).isEmpty();

    spread = key -> assertThat(reachable.getLast().obtain(key)).isPresent();
    one.set(APP, "password", VALUE, OLGA);
    reachable.clear();

    assertThat(node("two").port(APP).read("password")).hasValue(VALUE);
  }

  private Digest keyOf(String path) {
    return SecretCipher.keyOf(store.get(path).orElseThrow().value());
  }

  @Test
  void replacement_stoppedAfterAnyStep_keepsAllReadable_andARepetitionLeavesNoOldKey() {
    FleetSecrets node = node("one");
    List<String> names =
        IntStream.rangeClosed(0, SecretsKeyReplacement.ROUND).mapToObj(i -> "s" + i).toList();
    names.forEach(name -> node.set(APP, name, VALUE, OLGA));
    Digest first = keyOf("app/s0");
    SecretsKeyReplacement replacement = node.replacement(List::of);
    Runnable readAll =
        () -> names.forEach(name -> assertThat(node("one").port(APP).read(name)).hasValue(VALUE));

    assertThatThrownBy(() -> replacement.begin(OLGA, _ -> fail("a member lacks the key")));
    node.set(APP, "s0", VALUE, OLGA);
    assertThat(keyOf("app/s0")).isEqualTo(first);
    var _ = replacement.begin(OLGA, _ -> {});
    readAll.run();
    assertThat(replacement.round(OLGA).left()).isOne();
    readAll.run();
    node.watch(Runnable::run);
    assertThat(replacement.isUnfinished()).isTrue();

    Digest last = replacement.begin(OLGA, _ -> {});
    node.set(APP, "new", VALUE, OLGA);
    assertThat(List.of(replacement.round(OLGA).left(), replacement.round(OLGA).left()))
        .containsExactly(1, 0);
    readAll.run();
    assertThat(node.encrypted()).extracting(Encrypted::key).containsOnly(last);
    node.watch(Runnable::run);
    assertThat(replacement.isUnfinished()).isFalse();
  }

  @Test
  void replacement_namesWhatItCannotRead_andNeverFallsBackToAnEarlierKey() {
    node("one").set(APP, "password", VALUE, OLGA);
    reachable.clear();
    SecretsKeyReplacement replacement = node("two").replacement(List::of);

    var _ = replacement.begin(OLGA, _ -> {});

    assertThat(replacement.round(OLGA).unreadable()).containsExactly("secret app/password");
    reachable.clear();
    assertThatThrownBy(() -> node("one").set(APP, "token", VALUE, OLGA))
        .hasMessageContaining("keys replace secrets");
  }

  @Test
  void secret_whoseKeyIsLost_saysSoUntilItIsSetAgain() {
    node("one").set(APP, "password", VALUE, OLGA);
    reachable.clear();
    FleetSecrets node = node("two");

    assertThatThrownBy(() -> node.port(APP).read("password"))
        .hasMessageContaining("set the secret again");
    node.set(APP, "password", VALUE, OLGA);
    assertThat(node.port(APP).read("password")).hasValue(VALUE);
    assertThat(node.list())
        .singleElement()
        .satisfies(each -> assertThat(each.text("version")).isEqualTo("2"));
  }
}
