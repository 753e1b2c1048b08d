package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.distribution.bundle.BundleCopy;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ReleasesApi.BundleCopiesFacts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;

/** Carries the bundles of releases to and from a fleet through its API. */
public final class BundleTransfer {
  /** How many nodes an upload is tried on. */
  private static final int MAX_NODES = 3;

  private static final Duration POLL = Duration.ofMillis(250);
  private static final Duration WAIT_LIMIT = Duration.ofMinutes(1);

  /** The shorter wait after a bundle was unavailable, since its holder may have had many more. */
  private static final Duration SHORT_WAIT = Duration.ofSeconds(5);

  /** The wait for a copy grows by a second for this many bytes of the bundle. */
  private static final long SLOWEST_BYTES_PER_SECOND = 1 << 20;

  private final ApiClient fleet;
  private final Consumer<String> status;
  private Duration patience = WAIT_LIMIT;

  /** Transfers that report their current step to {@code status}. */
  public BundleTransfer(ApiClient fleet, Consumer<String> status) {
    this.fleet = fleet;
    this.status = status;
  }

  /**
   * Uploads a bundle, sends its statement, and waits until two machines have the bundle, where the
   * fleet has two. If the node goes away, all steps are repeated on another.
   */
  public JsonNode publish(Path file, Manifest release, SignedStatement signed) throws IOException {
    for (int tries = 1; ; tries++) {
      ApiClient node = fleet.ofOneNode();
      try {
        return publish(node, file, release, signed);
      } catch (RefusedException e) {
        if (tries == MAX_NODES || !isOfConnection(e)) {
          throw e;
        }
      }
    }
  }

  private static boolean isOfConnection(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause != null && (cause instanceof IOException || isOfConnection(cause));
  }

  private JsonNode publish(ApiClient node, Path file, Manifest release, SignedStatement signed)
      throws IOException {
    String upload = upload(node, file);
    status.accept("waiting for the release log");
    JsonNode answer;
    try {
      answer = FleetReleases.send(node, signed);
    } catch (UndecidedException e) {
      throw new UndecidedException(
          e.getMessage() + "; the release may or may not be published: publish it again", e);
    } catch (RefusedException e) {
      node.json(ReleasesApi.DISCARD_UPLOAD.at(upload));
      throw e;
    }
    finish(node, release, store(release, upload));
    return withSecondCopy(node, release, answer);
  }

  /** Uploads the bundle of a release that the log has. */
  void put(Path file, Manifest release) throws IOException {
    ApiClient node = fleet.ofOneNode();
    finish(node, release, store(release, upload(node, file)));
    finish(node, release, copy(release));
  }

  /** Waits for the second copy of a bundle in this machine's source, and adds it to an answer. */
  public JsonNode withSecondCopy(Manifest release, JsonNode answer) {
    return withSecondCopy(fleet, release, answer);
  }

  private JsonNode withSecondCopy(ApiClient node, Manifest release, JsonNode answer) {
    int machines = finish(node, release, copy(release));
    Answers.editable(answer).put("machines", machines);
    return answer;
  }

  private String upload(ApiClient node, Path file) throws IOException {
    String upload = UUID.randomUUID().toString();
    long size = Files.size(file);
    try (InputStream in = Files.newInputStream(file)) {
      long offset = 0;
      byte[] part = in.readNBytes(Protocol.MAX_PART_BYTES);
      while (part.length > 0) {
        status.accept(
            "%s uploading %d bytes".formatted(ProgressBar.of((double) offset / size), size));
        node.json(ReleasesApi.UPLOAD_PART.at(upload, offset).body(part));
        offset += part.length;
        part = in.readNBytes(Protocol.MAX_PART_BYTES);
      }
    }
    return upload;
  }

  private int finish(ApiClient node, Manifest release, Call<Void, Resource> step) {
    try {
      return repeat(node, release, step);
    } catch (RefusedException e) {
      throw new UndecidedException(
          "%s %s is in the release log, but its bundle is not safely stored: %s; repeat the command"
              .formatted(release.component(), release.version(), e.getMessage()),
          e);
    }
  }

  /** Repeats a step until it is done; returns how many machines have the bundle. */
  private int repeat(ApiClient node, Manifest release, Call<Void, Resource> step) {
    Duration limit = patience.plusSeconds(release.contentBytes() / SLOWEST_BYTES_PER_SECOND);
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      BundleCopiesFacts facts = node.send(step).as(BundleCopiesFacts.class);
      if (facts.done()) {
        return facts.machines();
      }
      String state = facts.state();
      if (System.nanoTime() - end > 0) {
        patience = SHORT_WAIT;
        throw new RefusedException("no copy after %d s (%s)".formatted(limit.toSeconds(), state));
      }
      status.accept("copying the bundle within the fleet: " + state);
      Polling.pause(POLL);
    }
  }

  /** The chunks of a release, from a node that first fetches the bundle if it has to. */
  BundleCopy.Chunks chunks(Manifest release) {
    ApiClient node = fleet.ofOneNode();
    repeat(node, release, copy(release).query("machines", 1));
    return (index, target) ->
        node.download(
            ReleasesApi.GET_CHUNK
                .at(release.component(), release.declaration().bundleVersion(), index)
                .target(),
            into(target));
  }

  private static OutputStream into(ByteBuffer target) {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        if (length > target.remaining()) {
          throw new IOException("the node sent more than the chunk's " + target.limit() + " bytes");
        }
        target.put(bytes, offset, length);
      }
    };
  }

  private static Call<Void, Resource> store(Manifest release, String upload) {
    return ReleasesApi.STORE_BUNDLE.at(
        release.component(), release.declaration().bundleVersion(), upload);
  }

  private static Call<Void, Resource> copy(Manifest release) {
    return ReleasesApi.COPY_BUNDLE.at(release.component(), release.declaration().bundleVersion());
  }
}
