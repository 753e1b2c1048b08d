package io.mycelium.node.api.bundle;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.PreheatReply;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.audit.replay.BundleSboms;
import io.mycelium.distribution.FullDisk;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.SharedContent;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.ReleasesApi.BundleCopiesFacts;
import io.mycelium.fleet.routes.ReleasesApi.UploadFacts;
import io.mycelium.machine.source.FleetSource;
import io.mycelium.machine.source.Uploads;
import io.mycelium.node.api.RemoteApi;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KnownLog;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Stores uploaded bundles in this machine's source. Other machines can't read that folder, so a
 * bundle reaches them through this node's cache and the data plane.
 */
public final class BundleOrders implements RemoteApi.BundleControl {
  /** How long one request waits for an upload's verification. */
  private static final Duration STORE_WAIT = Duration.ofSeconds(10);

  private final NodeContext context;
  private final ComponentDiskCache cache;
  private final BundleAccess access;
  private final Path source;
  private final EntityClient asking;
  private final Uploads uploads;
  private final Map<String, Future<Outcome>> storing = new ConcurrentHashMap<>();

  /** Orders of one node. */
  public BundleOrders(NodeContext context, ComponentDiskCache cache, BundleAccess access) {
    this.context = context;
    this.cache = cache;
    this.access = access;
    this.source = context.self().directory().source();
    this.asking = new EntityClient(context.entities(), context.journal());
    this.uploads = new Uploads(new FleetSource(source), InstantSource.system());
  }

  @Override
  public Outcome upload(String upload, long offset, byte[] part) {
    try {
      return Outcome.done(upload, new UploadFacts(uploads.write(upload, offset, part), null));
    } catch (IOException e) {
      return notWritten(e);
    }
  }

  @Override
  public Outcome discard(String upload) {
    try {
      uploads.discard(upload);
      return Outcome.done(upload, new UploadFacts(null, true));
    } catch (IOException e) {
      return notWritten(e);
    }
  }

  @Override
  public Outcome store(String upload, ComponentId component, Version version) {
    Optional<VerifiedManifest> release = release(component, version);
    if (release.isEmpty()) {
      return noRelease(component, version);
    }
    String key = "%s %s %s".formatted(upload, component, version);
    Future<Outcome> work =
        storing.computeIfAbsent(
            key,
            _ ->
                CompletableFuture.supplyAsync(
                    () -> verifyAndStore(upload, release.get()), Thread::startVirtualThread));
    try {
      Outcome outcome = work.get(STORE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
      storing.remove(key);
      return outcome;
    } catch (TimeoutException e) {
      return progress(false, 0, "verifying the upload");
    } catch (ExecutionException e) {
      storing.remove(key);
      throw new IllegalStateException("upload %s was not stored".formatted(upload), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted", e);
    }
  }

  private Outcome verifyAndStore(String upload, VerifiedManifest release) {
    try {
      uploads.store(upload, release);
      return progress(true, 1, "stored");
    } catch (NoSuchFileException e) {
      return new Outcome.Refused(Outcome.Reason.NOT_FOUND, "this node has no upload " + upload);
    } catch (VerificationException | IllegalArgumentException e) {
      return new Outcome.Refused(Outcome.Reason.INVALID, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      return notWritten(e);
    }
  }

  @Override
  public Outcome copy(ComponentId component, Version version, boolean second, Principal who) {
    Optional<Manifest> release = release(component, version).map(VerifiedManifest::manifest);
    if (release.isEmpty()) {
      return noRelease(component, version);
    }
    Manifest manifest = release.get();
    List<NodeId> others = second ? otherMachines(manifest) : List.of();
    boolean inFolder = Files.exists(source.resolve(manifest.root().hex() + ".bundle"));
    if (inFolder && others.isEmpty()) {
      return progress(true, 1, "stored");
    }
    if (access.refusal(manifest.root(), context.node()).isPresent()) {
      return new Outcome.Refused(
          Outcome.Reason.FORBIDDEN,
          "this node is not entitled to %s, so it can't pass it on; use --url with one that is"
              .formatted(component));
    }
    Cause cause = Cause.of(who.name(), "copy");
    if (cache.open(manifest.root()).isEmpty()) {
      return outcome(preheat(context.node(), manifest, cause), inFolder ? 1 : 0, others.isEmpty());
    }
    Outcome outcome = progress(true, 1, "stored");
    for (NodeId other : others) {
      outcome = outcome(preheat(other, manifest, cause), 1, true);
      if (outcome instanceof Outcome.Done) {
        break;
      }
    }
    return outcome;
  }

  /** The state after a node's reply, when {@code before} machines had the bundle. */
  private Outcome outcome(PreheatReply reply, int before, boolean last) {
    return switch (reply) {
      case PreheatReply.Accepted(var phase) when last && phase == Bundle.Phase.CACHED ->
          progress(true, before + 1, "stored");
      case PreheatReply.Accepted(var phase) ->
          progress(false, before, phase.name().toLowerCase(Locale.ROOT));
      case PreheatReply.Refused(String reason, boolean retryable) ->
          retryable
              ? progress(false, before, (reason + " " + context.registry().waitsFor()).strip())
              : new Outcome.Refused(Outcome.Reason.CONFLICT, reason);
    };
  }

  private PreheatReply preheat(NodeId node, Manifest release, Cause cause) {
    return EntityClient.answer(
            asking.once(
                ComponentActor.KEY,
                new InstanceId(node, release.component()).toString(),
                (ActorRef<PreheatReply> replyTo) ->
                    new ComponentCommand.Preheat(
                        release.declaration().bundleVersion(), cause, replyTo)))
        .orElse(new PreheatReply.Refused("node %s did not answer".formatted(node), true));
  }

  private List<NodeId> otherMachines(Manifest release) {

    Set<String> here = Set.copyOf(context.self().directory().nodeIds().values());
    return SecondCopy.candidates(
        context.reachableCards().stream()
            .filter(card -> !here.contains(card.node().value()))
            .map(
                card ->
                    new CopyPlan.Place(
                        card.node(),
                        card.facts().zone(),
                        access.refusal(release.root(), card.node()).isEmpty(),
                        card.facts().holdings().mayHold(release.root()),
                        card.facts().capacity().diskFreeBytes() >= release.contentBytes()))
            .toList(),
        context.settings().zone(),
        release.root());
  }

  @Override
  public Optional<byte[]> chunk(ComponentId component, Version version, long index, Principal who) {
    Optional<Manifest> release =
        release(component, version)
            .map(VerifiedManifest::manifest)
            .filter(manifest -> index < manifest.chunks().size());
    if (release.filter(Manifest::restricted).isPresent() && who.role() != Role.ADMIN) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "%s is restricted; downloading it needs the role admin".formatted(component));
    }
    return release.flatMap(
        manifest -> read(source, cache, ContentLayout.of(manifest), (int) index));
  }

  /** A chunk from a machine's source folder or a node's cache, unverified. */
  public static Optional<byte[]> read(
      Path source, ComponentDiskCache cache, ContentLayout layout, int index) {
    return BundleSboms.chunkIn(source, layout, index)
        .or(() -> cache.share(layout.root()).flatMap(content -> read(content, layout, index)));
  }

  private static Optional<byte[]> read(SharedContent content, ContentLayout layout, int index) {
    ByteBuffer bytes = ByteBuffer.allocate(layout.span(index).lengthBytes());
    try (content) {
      if (!content.present().has(index)) {
        return Optional.empty();
      }
      content.read(bytes, layout.span(index).offset());
      return Optional.of(bytes.array());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A release may have been published a moment ago, and need not be witnessed yet. */
  private Optional<VerifiedManifest> release(ComponentId component, Version version) {
    if (context.registry().verified().bundle(component, version).isEmpty()) {
      var _ = KnownLog.await(context.registry(), asking);
    }
    return context.registry().verified().bundle(component, version).map(Release::verified);
  }

  private static Outcome progress(boolean done, int machines, String state) {
    return Outcome.done("bundle", new BundleCopiesFacts(done, machines, state));
  }

  private static Outcome noRelease(ComponentId component, Version version) {
    return new Outcome.Refused(
        Outcome.Reason.NOT_FOUND, "there is no release %s %s".formatted(component, version));
  }

  private static Outcome notWritten(IOException e) {
    return new Outcome.Refused(
        Outcome.Reason.UNAVAILABLE,
        "the node can't store the upload: " + FullDisk.explain(e).orElse(e.getMessage()));
  }
}
