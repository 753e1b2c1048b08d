package io.mycelium.actors.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ConfidentialFiles;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.bundle.Service;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.source.SourceSession;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.distribution.trust.GroupKey;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.Tier;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.fetch.PeerFirstBundles;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.layer.MaskedPrinting;
import io.mycelium.runtime.lifecycle.Download;
import io.mycelium.runtime.lifecycle.LoadStage;
import io.mycelium.runtime.services.Contract;
import io.mycelium.runtime.services.ServiceProxy;
import io.mycelium.runtime.wasm.WasmLimits;
import io.mycelium.runtime.wasm.WasmTier;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A component that is compiled, bundled, signed, fetched, loaded, run and unloaded for real. */
class RuntimeSlotsTest extends EchoSlots {
  /** As clang has made it. */
  private static final Path WORDS =
      Path.of("../components/word-count-wasm/bundle/content/word-count.wasm");

  @Test
  void slot_runsTasks_andItsUnloadIsProven() throws Exception {
    Slots.Loaded slot = slots().load(wanted("echo"));
    assertThat(run(slot, "echo")).isEqualTo("succeeded: hello");
    assertThat(run(slot, "fail")).contains("failed").contains("no echo");
    assertThat(Files.exists(folder.resolve("unpacked/echo-1"))).isTrue();
    Slots.Proof proof =
        slot.unload(Duration.ofSeconds(30)).toCompletableFuture().get(60, TimeUnit.SECONDS);
    assertThat(proof).isInstanceOf(Slots.Proof.Unloaded.class);
    assertThat(Files.exists(folder.resolve("unpacked/echo-1"))).isFalse();
    assertThat(run(slot, "echo")).startsWith("failed");
  }

  @Test
  void slot_ofAConfidentialBundle_loadsWhereTheGroupsKeyIs_andItsCacheStaysEncrypted()
      throws Exception {
    GroupKey group = GroupKey.generate(new SecureRandom());
    Path encrypted = Files.createDirectories(folder.resolve("encrypted"));
    manifest =
        publish(
            manifest.manifest().declaration(),
            ConfidentialFiles.encrypt(
                Map.of("echo.jar", folder.resolve("echo.jar")),
                List.of(group.publicKey()),
                encrypted,
                new SecureRandom()));
    cache.close();
    fetch(manifest);
    assertThatThrownBy(() -> slots().load(wanted("echo")))
        .isInstanceOf(SlotException.class)
        .hasMessageContaining("is encrypted for the groups [" + group.publicKey().id())
        .extracting(failure -> ((SlotException) failure).stage())
        .isEqualTo(LoadStage.UNENTITLED);
    assertThat(folder.resolve("unpacked/echo-1")).doesNotExist();
    assertThat(slots().refusal(wanted("echo")).orElseThrow()).contains("this node belongs to none");

    Path groups = Files.createDirectories(folder.resolve("groups"));
    KeyFiles.writeGroup(groups.resolve("edge.key"), groups.resolve("edge.pub"), group);
    assertThat(slots().refusal(wanted("echo"))).isEmpty();
    Slots.Loaded slot = slots().load(wanted("echo"));

    assertThat(run(slot, "echo")).isEqualTo("succeeded: hello");
    cache.open(manifest.manifest().root()).orElseThrow().verify();
    slot.unload(Duration.ofSeconds(30)).toCompletableFuture().get(60, TimeUnit.SECONDS);
    assertThat(folder.resolve("unpacked/echo-1")).doesNotExist();
  }

  @Test
  void slot_withEverySourceAndPeerCut_loadsFromTheDiskAndAsksNobody() throws Exception {
    cache.close();
    cache = new ComponentDiskCache(folder.resolve("cache"), CacheLimits.defaults());
    PeerFirstBundles bundles =
        new PeerFirstBundles(
            new PeerFirstBundles.Disk(cache, new BundleUses()),
            new ComponentDistributionClient(
                cache, TransferLimits.defaults(), new SecureRandom(), System::nanoTime),
            new PeerFirstBundles.Origins(
                release -> Optional.of(manifest),
                root -> Optional.of(manifest),
                (root, rateClass) -> {
                  throw new AssertionError("asked who has " + root);
                },
                List.of(new Cut())),
            System::nanoTime,
            InstantSource.system());

    assertThat(bundles.fetch(wanted("echo"), new Unwanted())).isEmpty();
    Slots.Loaded slot = slots().load(wanted("echo"));

    assertThat(run(slot, "echo")).isEqualTo("succeeded: hello");
    slot.unload(Duration.ofSeconds(30)).toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  /** A source behind a line that is cut. */
  private static final class Cut implements Source {
    @Override
    public SourceId id() {
      throw new AssertionError("a source was named");
    }

    @Override
    public SourceKind kind() {
      throw new AssertionError("a source was weighed");
    }

    @Override
    public SourceSession session(ContentLayout layout) {
      throw new AssertionError("a source was asked for " + layout.name());
    }
  }

  private static final class Unwanted implements Bundles.Progress {
    @Override
    public void downloading(Download download) {
      throw new AssertionError("something was fetched: " + download);
    }

    @Override
    public void verifying() {
      throw new AssertionError("something was fetched");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LAYER", "PROCESS"})
  void secret_thatAComponentHasRead_isMaskedInAllThatItReports(Isolation tier) throws Exception {
    ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
    try {
      Slots.Loaded slot =
          slots(tiers(tier, calls), _ -> Optional.of(manifest)).load(wanted("echo"));

      Ending ending = new Ending(slot, "tell", "");

      // The code stays, since decisions read it.
      assertThat(ending.end.get(30, TimeUnit.SECONDS))
          .startsWith("failed: [made-up-token] bad ***");
      assertThat(ending.texts)
          .containsOnly("task ***", ".".repeat(4090) + "***", "at ***", "{\"key\":\"***\"}");
      assertThat(logged).contains("own ***", "event ***");
      assertThat(run(slot, "return"))
          .startsWith("failed: [invalid-result] the result has a secret")
          .doesNotContain("made-up");
      assertThat(run(slot, "echo")).isEqualTo("succeeded: hello");
      slot.unload(Duration.ofSeconds(30)).toCompletableFuture().get(60, TimeUnit.SECONDS);
    } finally {
      calls.shutdownNow();
    }
  }

  /** A caller's copy of the component's contract. */
  public interface Told {
    void tell();
  }

  @ParameterizedTest
  @EnumSource(names = {"LAYER", "PROCESS"})
  void secret_ofAProvider_isMaskedInTheFailureOfACall(Isolation tier) throws Exception {
    Contract contract = new Contract("demo.Echo$Told", VersionRange.ANY);
    cache.close();
    manifest = publish(offering(tier, contract.name()), Map.of("echo.jar", jar()));
    fetch(manifest);
    ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
    try {
      Slots.Loaded slot =
          slots(tiers(tier, calls), _ -> Optional.of(manifest)).load(wanted("echo"));
      assertThat(run(slot, "offer")).startsWith("succeeded");

      assertThatThrownBy(ServiceProxy.of(Told.class, runtime.services(), contract, "a test")::tell)
          .hasMessageContaining("bad ***")
          .hasMessageNotContaining("made-up");
      slot.unload(Duration.ofSeconds(30)).toCompletableFuture().get(60, TimeUnit.SECONDS);
    } finally {
      calls.shutdownNow();
    }
  }

  @Test
  void secret_ofAComponentInThisJvm_isMaskedInAStandardStream() throws Exception {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream out = MaskedPrinting.to(new PrintStream(log, true, StandardCharsets.UTF_8));
    Slots.Loaded slot = slots().load(wanted("echo"));
    assertThat(run(slot, "tell")).startsWith("failed");

    out.print("é made-");
    out.write('u');
    out.println("p-token\n\nend");

    assertThat(log.toString(StandardCharsets.UTF_8)).isEqualTo("é ***\n\nend\n");
    slot.unload(Duration.ofSeconds(30)).toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  @Test
  void slot_inTheTierThatTheOperatorWants_runsThereAndSaysWhy() throws Exception {
    ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
    try {
      Tiers tiers = tiers(Isolation.PROCESS, calls);
      Slots slots = slots(tiers, root -> Optional.of(manifest));
      assertThat(slots.demand(wanted("echo")).bytes()).as("a JVM").isGreaterThan(64L << 20);
      Slots.Loaded slot = slots.load(wanted("echo"));

      assertThat(slot.isolation())
          .isEqualTo(new IsolationPolicy.Choice(Isolation.PROCESS, "mycelium.isolation.minimum"));
      assertThat(run(slot, "echo")).isEqualTo("succeeded: hello");
      assertThat(run(slot, "fail")).contains("failed").contains("no echo");
      assertThat(
              slot.unload(Duration.ofSeconds(30)).toCompletableFuture().get(60, TimeUnit.SECONDS))
          .isInstanceOf(Slots.Proof.Unloaded.class);
      assertThat(Files.exists(folder.resolve("unpacked/echo-1"))).isFalse();
    } finally {
      calls.shutdownNow();
    }
  }

  @Test
  void load_thatFailsForAnyReason_leavesNoUnpackedFiles() {
    List<Tier> failing =
        List.of(
            _ -> {
              throw new LoadException(LoadException.Reason.PROCESS_FAILED, "it has ended");
            },
            _ -> {
              throw new IllegalStateException("unexpected");
            });
    for (Tier tier : failing) {
      Tiers tiers =
          new Tiers(
              new IsolationPolicy(Isolation.PROCESS, Map.of()),
              Map.of(Isolation.LAYER, runtime, Isolation.PROCESS, tier));
      Slots slots = slots(tiers, root -> Optional.of(manifest));

      assertThatThrownBy(() -> slots.load(wanted("echo")))
          .hasMessageMatching(".*(ended|unexpected)");
      assertThat(folder.resolve("unpacked")).isEmptyDirectory();
    }
  }

  @Test
  void load_inATierThatTheNodeLacks_isRefused() {
    Tiers tiers =
        new Tiers(
            new IsolationPolicy(Isolation.PROCESS, Map.of()), Map.of(Isolation.LAYER, runtime));
    assertThatExceptionOfType(SlotException.class)
        .isThrownBy(() -> slots(tiers, root -> Optional.of(manifest)).load(wanted("echo")))
        .withMessage("this node has no tier 'process' (mycelium.isolation.minimum)");
  }

  @Test
  void task_thatIsCancelled_endsAsCancelled() throws Exception {
    Slots.Loaded slot = slots().load(wanted("echo"));
    Ending ending = new Ending(slot, "wait", "");
    ending.running.cancel();
    assertThat(ending.end.get(30, TimeUnit.SECONDS)).isEqualTo("cancelled");
    slot.unload(Duration.ofSeconds(30)).toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  @Test
  void module_ofWebAssembly_runsInItsTier_andItsUnloadIsProven() throws Exception {
    cache.close();
    manifest =
        publish(
            Declaration.of(
                    new ComponentId("echo"), Version.parse("1.0.0"), "mycelium_run", "mycelium")
                .withIsolation(Isolation.WASM),
            Map.of("words.wasm", WORDS));
    fetch(manifest);
    Tiers tiers =
        new Tiers(
            IsolationPolicy.NONE,
            Map.of(
                Isolation.LAYER,
                runtime,
                Isolation.WASM,
                new WasmTier(runtime, WasmLimits.DEFAULTS, InstantSource.system())));

    Slots.Loaded slot = slots(tiers, root -> Optional.of(manifest)).load(wanted("echo"));

    assertThat(slot.isolation().isolation()).isEqualTo(Isolation.WASM);
    assertThat(run(slot, "count")).startsWith("succeeded: lines 0\nwords 1\n");
    assertThat(slot.unload(Duration.ofSeconds(30)).toCompletableFuture().get(60, TimeUnit.SECONDS))
        .isInstanceOf(Slots.Proof.Unloaded.class);
    assertThatExceptionOfType(SlotException.class)
        .isThrownBy(() -> slots().load(wanted("echo")))
        .withMessageContaining("this node has no tier 'wasm'");
  }

  private static Declaration offering(Isolation isolation) {
    return offering(isolation, "acme.Clock");
  }

  private static Declaration offering(Isolation isolation, String contract) {
    return new Declaration(
        new ComponentId("echo"),
        Version.parse("1.0.0"),
        "demo.Echo",
        "demo.echo",
        VersionRange.ANY,
        Declaration.ANY_PLATFORM,
        List.of(),
        List.of(new Service(contract, VersionRange.ANY)),
        List.of(),
        Declaration.DEFAULT_RETENTION,
        0,
        Map.of(),
        isolation,
        false,
        Extras.NONE);
  }

  @Test
  void load_ofWhatOffersServices_toWebAssembly_isRefusedWithBoth() throws Exception {
    cache.close();
    manifest = publish(offering(Isolation.WASM), Map.of("words.wasm", WORDS));
    fetch(manifest);

    assertThatExceptionOfType(SlotException.class)
        .isThrownBy(() -> slots().load(wanted("echo")))
        .withMessageContaining("echo 1.0.0 offers or requires services")
        .withMessageContaining("in the tier wasm (")
        .withMessageContaining("only the tiers layer and process support services");
  }

  @Test
  void load_ofWhatOffersServices_inAProcess_goesToThatTier() throws Exception {
    cache.close();
    manifest = publish(offering(Isolation.PROCESS), Map.of("echo.jar", jar()));
    fetch(manifest);

    // There is no such tier here: it would not be asked for if services were refused.
    assertThatExceptionOfType(SlotException.class)
        .isThrownBy(() -> slots().load(wanted("echo")))
        .withMessage("this node has no tier 'process' (its manifest asks for it)");
  }

  @Test
  void load_ofAnotherContentThanWasPublished_isRefused() {
    Wanted other =
        new Wanted(new ComponentId("echo"), Version.parse("1.0.0"), Digest.of(new byte[1]), 1);
    assertThatExceptionOfType(SlotException.class)
        .isThrownBy(() -> slots().load(other))
        .withMessageContaining("echo 1.0.0")
        .withMessageContaining(other.root().hex());
  }

  @Test
  void load_ofWhatIsNotPublished_saysSo() {
    Slots nothing = slots(root -> Optional.empty());
    assertThatExceptionOfType(SlotException.class)
        .isThrownBy(() -> nothing.load(wanted("echo")))
        .withMessageContaining(manifest.manifest().root().hex());
  }
}
