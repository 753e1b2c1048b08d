package io.mycelium.actors.event;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads the messages that the last release has sent, as a node does during a rolling upgrade. Each
 * line of its {@code messages.txt} is a message's name and its bytes in base64.
 */
class StoredMessagesTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final ObjectMapper CBOR = new CBORMapper();

  private final Serialization serialization =
      SerializationExtension.get(Adapter.toClassic(ACTORS.system()));
  private final WireSerializer wire =
      new WireSerializer((ExtendedActorSystem) Adapter.toClassic(ACTORS.system()));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  static List<Path> files() throws IOException {
    try (Stream<Path> folders = Files.list(Path.of("../compatibility"))) {
      return folders.map(folder -> folder.resolve("messages.txt")).filter(Files::exists).toList();
    }
  }

  /** What this build sends back must have all that the release needs, with the same values. */
  @ParameterizedTest
  @MethodSource("files")
  void messages_ofTheLastRelease_areReadWhole_alsoWithFieldsOfALaterOne(Path file)
      throws IOException {
    List<String> lines = Files.readAllLines(file);
    assertThat(lines).hasSizeGreaterThan(100);
    for (String line : lines) {
      String name = line.substring(0, line.indexOf(' '));
      byte[] bytes = Base64.getDecoder().decode(line.substring(name.length() + 1));
      JsonNode stored = CBOR.readTree(bytes);
      ObjectNode later = stored.<ObjectNode>deepCopy();
      later.putObject("ofALaterRelease").put("any", 1);
      for (byte[] sent : List.of(bytes, CBOR.writeValueAsBytes(later))) {
        Object message = serialization.deserialize(sent, wire.identifier(), name).get();
        assertThat(wire.manifest(message)).isEqualTo(name);
        assertContains(CBOR.readTree(serialization.serialize(message).get()), stored, name);
      }
    }
  }

  private static void assertContains(JsonNode now, JsonNode stored, String path) {
    if (stored.isObject()) {
      stored
          .properties()
          .forEach(
              is -> assertContains(now.path(is.getKey()), is.getValue(), path + "." + is.getKey()));
    } else if (stored.isArray()) {
      assertThat(now.size()).as(path).isEqualTo(stored.size());
      if (stored.valueStream().noneMatch(JsonNode::isContainerNode)) {
        // It may be a set, whose order differs between processes.
        assertThat(now).as(path).containsExactlyInAnyOrderElementsOf(stored);
      } else {
        for (int i = 0; i < stored.size(); i++) {
          assertContains(now.get(i), stored.get(i), path + "[" + i + "]");
        }
      }
    } else if (stored.asText().startsWith("pekko://")) {
      // The actor belonged to another system.
      assertThat(now.asText()).as(path).startsWith("pekko://");
    } else {
      assertThat(now).as(path).isEqualTo(stored);
    }
  }
}
