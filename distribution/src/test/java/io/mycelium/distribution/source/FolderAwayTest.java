package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.download.SignedSample;
import io.mycelium.distribution.swarm.TransferLimits;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pipe that nobody writes holds whoever opens it, as a file server that is away does. */
final class FolderAwayTest {
  private final List<Path> pipes = new ArrayList<>();

  @TempDir Path temp;

  private DirectorySource away(String name, String bundle) throws Exception {
    Path pipe = Files.createDirectory(temp.resolve(name)).resolve(bundle + ".bundle");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).inheritIO().start().waitFor())
        .isZero();
    pipes.add(pipe);
    return new DirectorySource(pipe.resolveSibling(""));
  }

  private static TransferLimits openingWithin(Duration limit) {
    TransferLimits usual = TransferLimits.defaults();
    return new TransferLimits(
        usual.maxNeighbours(),
        usual.maxWindow(),
        usual.maxWindowBytes(),
        limit,
        usual.trustedOpenTimeout(),
        usual.chunkTimeout(),
        usual.minBytesPerSecond(),
        usual.maxPatience(),
        usual.peersBytesPerSecond(),
        usual.trustedAfter(),
        usual.trustedKnownFor(),
        usual.hedgeAfter(),
        usual.renewEvery(),
        usual.starvedAfter(),
        usual.stalledAfter(),
        usual.trustedRetries());
  }

  @AfterEach
  void comeBack() throws IOException {
    for (Path pipe : pipes) {
      FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE).close();
    }
  }

  @Test
  void download_pastAFolderThatIsAway_comesFromTheNextAndLeavesNoCarrierBehind() throws Exception {
    SignedSample sample = SignedSample.in(Files.createDirectory(temp.resolve("here")));
    DirectorySource away = away("away", sample.layout().name());
    DirectorySource here = new DirectorySource(temp.resolve("here"));
    try (ComponentDiskCache cache =
        new ComponentDiskCache(temp.resolve("cache"), CacheLimits.defaults())) {
      DownloadReport report =
          new ComponentDistributionClient(
                  cache,
                  openingWithin(Duration.ofSeconds(1)),
                  new SplittableRandom(1),
                  System::nanoTime)
              .download(sample.manifest(), List.of(), List.of(away, here), Progress.NONE);

      assertThat(report.sources().get(here.id())).isNotNull();
    }
    assertThat(Thread.getAllStackTraces().keySet())
        .as("threads of the platform, one of which still waits for the folder")
        .extracting(Thread::getName)
        .contains("transfer-" + away.id());
  }

  @Test
  @Tag("slow")
  void reads_ofAFolderThatIsAway_holdNoMoreThreadsThanTheirLimit() throws Exception {
    TestContent content = TestContent.of(6, 1_000, 4_500);
    DirectorySource source = away("away", content.layout().name());
    CompletableFuture<?>[] reads =
        Stream.generate(
                () ->
                    CompletableFuture.runAsync(
                        () -> source.session(content.layout()).available(),
                        read -> Thread.ofPlatform().daemon().start(read)))
            .limit(DirectorySource.MAX_READERS + 1L)
            .toArray(CompletableFuture<?>[]::new);

    assertThatThrownBy(() -> CompletableFuture.anyOf(reads).get(20, TimeUnit.SECONDS))
        .hasCauseInstanceOf(SourceException.class)
        .hasMessageContaining("has not answered 32 reads: is its disk or file server unavailable?");
  }
}
