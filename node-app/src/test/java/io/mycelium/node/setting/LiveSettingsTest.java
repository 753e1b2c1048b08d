package io.mycelium.node.setting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.machine.settings.LiveKeys;
import io.mycelium.runtime.HeldConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LiveSettingsTest {
  private static final ComponentId MAIL = new ComponentId("acme.mail");
  private static final Config DEFAULTS = ConfigFactory.load();

  @Test
  void use_prefersTheFile_thenTheNarrowestScope(@TempDir Path folder) throws IOException {
    String text =
        "mycelium.nodes.node-1.configuration.\"acme.mail\".gone = null\nmycelium.configuration.\"acme.mail\".smtp.host = file";
    Config config = ConfigFactory.parseString(text).withFallback(DEFAULTS);
    LiveSettings live =
        new LiveSettings(
            "node-1",
            config,
            LiveKeys.setIn(
                Files.writeString(folder.resolve("mycelium.conf"), text), "node-1", config));
    Supplier<String> cpus = live.reading(each -> each.getString("mycelium.cpus"));

    live.use(
        revision(
            2,
            "acme.mail:smtp.host node=node-1 x",
            "acme.mail:gone all x",
            "acme.mail:a all x",
            "acme.mail:a zone=local zone",
            "acme.mail:a node=node-2 x",
            "cpus zone=local 2",
            "cpus node=node-1 3",
            "of.a.later.version all x"));
    live.use(revision(1, "cpus all 9"));

    assertThat(HeldConfiguration.valuesOf(live.of(MAIL)))
        .isEqualTo(Map.of("smtp.host", "file", "a", "zone"));
    assertThat(cpus.get()).isEqualTo("3");
    assertThat(live.shown(new SettingId("acme.mail:gone", "all")).text("effect"))
        .isEqualTo("mycelium.conf wins");
    assertThat(live.shown(new SettingId("of.a.later.version", "all")).text("effect"))
        .startsWith("ignored");
  }

  @Test
  void earlierSettings_replaceAllCurrentOnes_andKeepTheirScopes() {
    LiveSettings live = new LiveSettings("node-1", DEFAULTS, Set.of());
    live.use(revision(1, "acme.mail:a all new", "acme.mail:b all new"));

    assertThat(
            ((HeldConfiguration) live.of(MAIL))
                .valuesWith(
                    Map.of(
                        "acme.mail:a on all", "x",
                        "acme.mail:a on node=node-1", "old",
                        "acme.mail:c on zone=far on the moon", "x")))
        .isEqualTo(Map.of("a", "old"));
  }

  @Test
  void use_tellsARunningComponent() {
    LiveSettings live = new LiveSettings("node-1", DEFAULTS, Set.of());
    CompletableFuture<String> heard = new CompletableFuture<>();
    var _ = live.of(MAIL).onChange(settings -> heard.complete(settings.text("a", "")));

    live.use(revision(1, "acme.mail:a all new"));

    assertThat(heard).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("new");
  }

  @Test
  void check_refusesWrongSettings() {
    Map.of(
            "instance.idle-grase all 1s",
            "Did you mean 'instance.idle-grace'",
            "instance.idle-grace all soon",
            "like '30s'",
            "instance.lease-ttl all 1s",
            "run 'mycelium restart'",
            "programs.max-running all 0",
            "at least 1",
            "labels.disk all ?",
            "like disk=ssd",
            "acme.mail:smtp.password all x",
            "like a secret",
            "acme.mail:url all smtp://a:b@host",
            "like a secret",
            "acme.mail:a all " + "x".repeat(4_097),
            "limit 4096")
        .forEach(
            (setting, error) ->
                assertThatThrownBy(() -> check(setting)).hasMessageContaining(error));
    assertThatThrownBy(
            () ->
                check(
                    IntStream.range(0, 65)
                        .mapToObj(i -> "acme.mail:k" + i + " all x")
                        .toArray(String[]::new)))
        .hasMessageContaining("limit 64");
  }

  @Test
  void checkDeclared_refusesValuesThatWouldStopVolumesOrMachines() {
    checkBundled("storage-management:scrub-interval 7d");
    checkBundled("vm-manager:link-patience 2min");
    Map.of(
            "vm-manager:link-patience 120",
            "not a time",
            "vm-manager:link-patience 999999d",
            "at most",
            "vm-manager:link-patiense 1s",
            "Did you mean 'link-patience'",
            "storage-management:socket-folder /tmp",
            "run 'mycelium restart'")
        .forEach(
            (setting, error) ->
                assertThatThrownBy(() -> checkBundled(setting)).hasMessageContaining(error));
  }

  private static void checkBundled(String setting) {
    String[] words = setting.split(" ", 2);
    SettingId id = new SettingId(words[0], "all");
    SettingRules.checkDeclared(
        id,
        words[1],
        BundledExtensions.of(new ComponentId(id.component())).orElseThrow().settings());
  }

  private static void check(String... settings) {
    SortedMap<SettingId, String> all = revision(1, settings).values();
    checks(all).check(all.firstKey());
  }

  private static SettingChecks checks(Map<SettingId, String> all) {
    return new SettingChecks(all, new LiveSettings("node-1", DEFAULTS, Set.of()).started());
  }

  @Test
  void checks_ofTheMostSettings_goThroughAllOnlyAtTheStart_andRefuseEachOfAFullComponent() {
    AtomicInteger passes = new AtomicInteger();
    Map<SettingId, String> stored = new HashMap<>(Map.of(new SettingId("b:k", "all"), "x"));
    List<SettingId> crowded =
        IntStream.range(1, SettingRules.MAX_SETTINGS)
            .mapToObj(number -> new SettingId("a:k" + number, "all"))
            .toList();
    crowded.forEach(id -> stored.put(id, "x"));
    SettingChecks checks =
        checks(
            new AbstractMap<>() {
              @Override
              public Set<Entry<SettingId, String>> entrySet() {
                passes.incrementAndGet();
                return stored.entrySet();
              }

              @Override
              public int size() {
                return stored.size();
              }

              @Override
              public @Nullable String get(Object id) {
                return stored.get(id);
              }
            });
    passes.set(0);

    checks.check(new SettingId("b:k", "all"));
    crowded.forEach(
        id -> assertThatThrownBy(() -> checks.check(id)).hasMessageContaining("limit 64"));

    assertThat(passes).hasValue(0);
  }

  private static SettingLog.Revision revision(long number, String... settings) {
    SortedMap<SettingId, String> values = new TreeMap<>();
    Stream.of(settings)
        .map(each -> each.split(" ", 3))
        .forEach(words -> values.put(new SettingId(words[0], words[1]), words[2]));
    return new SettingLog.Revision(number, values);
  }
}
