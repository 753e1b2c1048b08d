package io.mycelium.actors.agent.file;

import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.StoredFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Gives each test a {@link FileFleet} without nodes, and stops it afterwards. */
abstract class FileFleetFixture {
  static final int MIB = 1 << 20;

  @SuppressWarnings("NullAway.Init")
  static ActorTestKit actors;

  final Path temp;
  final FileFleet fleet;
  private final RandomGenerator random = new SplittableRandom(43);

  FileFleetFixture(Path temp) {
    this.temp = temp;
    this.fleet = new FileFleet(actors, temp);
  }

  @BeforeAll
  static void startActors() {
    actors = ActorTestKit.create();
  }

  @AfterEach
  final void stopNodes() {
    fleet.close();
  }

  @AfterAll
  static void stopActors() {
    actors.shutdownTestKit();
  }

  final byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Flips a bit at each of these positions in a node's copy. */
  static void damage(FileFleet.Node node, StoredFile file, int... positions) throws IOException {
    Path path = node.files.fetch(file, Progress.NONE);
    byte[] content = Files.readAllBytes(path);
    for (int position : positions) {
      content[position] ^= 1;
    }
    Files.delete(path);
    Files.write(path, content);
  }

  /** Stores a file as an attempt on this node stores its output. */
  final StoredFile keep(FileFleet.Node node, byte[] content) throws IOException {
    StoredFile file = node.files.add(Files.write(temp.resolve("output"), content));
    node.files.keep(List.of(file));
    return file;
  }
}
