package io.mycelium.node;

import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.keyvalue.KeyValuePush;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.peer.Ticket;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Recipient;
import io.mycelium.node.link.Upload;
import io.mycelium.runtime.version.MaintenanceWindow;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Writes the bytes of each frame, request and reply on a worker's link, with each kind of value in
 * it. {@code compatibility/make-samples} compiles this class alone against a release.
 */
final class LinkSamples {
  private static final String HEX = "1".repeat(64);

  /** The values that are not made from their parts. */
  private static final Map<Class<?>, Object> PLAIN =
      Map.ofEntries(
          Map.entry(boolean.class, true),
          Map.entry(Boolean.class, true),
          Map.entry(int.class, 1),
          Map.entry(long.class, 2L),
          Map.entry(Long.class, 2L),
          Map.entry(double.class, 0.5),
          Map.entry(byte[].class, new byte[] {3}),
          // Some texts must be addresses.
          Map.entry(String.class, "127.0.0.1"),
          Map.entry(Duration.class, Duration.ofSeconds(40)),
          Map.entry(Instant.class, Instant.ofEpochSecond(5)),
          Map.entry(Integer.class, 3),
          Map.entry(ActorRef.class, CallbackRef.nobody()),
          Map.entry(ComponentId.class, new ComponentId("sample")),
          Map.entry(Digest.class, Digest.ofHex(HEX)),
          Map.entry(KeyId.class, new KeyId(HEX)),
          Map.entry(MaintenanceWindow.class, MaintenanceWindow.parse("Mon 22:00-04:00 UTC")),
          Map.entry(NodeId.class, new NodeId(HEX)),
          Map.entry(TaskId.class, new TaskId("task-1")),
          Map.entry(Ticket.class, new Ticket("1".repeat(2 * Ticket.BYTES))),
          Map.entry(Version.class, Version.parse("1.2.3")),
          Map.entry(VersionRange.class, VersionRange.parse("^1.2.3")));

  private LinkSamples() {}

  /** Takes the output file. Each line is a name of {@link #types} and bytes in base64. */
  public static void main(String[] arguments) throws IOException {
    Set<String> lines = new TreeSet<>();
    for (var type : types().entrySet()) {
      for (Object value : samples(type.getValue())) {
        byte[] bytes = LinkCodec.write(type.getValue(), value);
        lines.add(type.getKey() + " " + Base64.getEncoder().encodeToString(bytes));
      }
    }
    Files.write(Path.of(arguments[0]), lines);
  }

  /** The types that the ends of a link read, by names that stay when a class is renamed. */
  static Map<String, Class<?>> types() {
    Map<String, Class<?>> types =
        new TreeMap<>(
            Map.of(
                "frame", Frame.class,
                "order", AgentCommand.class,
                "run", RunnerCommand.class,
                "push", KeyValuePush.class,
                "file", Upload.Offer.class,
                "upload", Upload.class));
    for (Recipient recipient : Recipient.values()) {
      types.put(recipient + "-request", recipient.request());
      types.put(recipient + "-reply", recipient.reply());
    }
    types.values().removeIf(Void.class::equals);
    return types;
  }

  /** Together, the values have each record of a sealed type and each constant of an enum. */
  private static List<?> samples(Type type) {
    if (type instanceof ParameterizedType generic) {
      return containers((Class<?>) generic.getRawType(), generic.getActualTypeArguments());
    }
    Class<?> own = (Class<?>) type;
    if (PLAIN.containsKey(own)) {
      return List.of(PLAIN.get(own));
    } else if (own.isEnum()) {
      return List.of(own.getEnumConstants());
    } else if (own.isSealed()) {
      return Stream.of(own.getPermittedSubclasses()).flatMap(it -> samples(it).stream()).toList();
    } else if (own.isRecord()) {
      return records(own);
    }
    throw new IllegalArgumentException("add a value of %s to PLAIN".formatted(own));
  }

  private static List<?> containers(Class<?> raw, Type[] arguments) {
    if (PLAIN.containsKey(raw)) {
      return samples(raw);
    }
    Stream<?> items = samples(arguments[arguments.length - 1]).stream();
    return switch (raw.getSimpleName()) {
      case "List" -> items.map(List::of).toList();
      case "Set" -> items.map(Set::of).toList();
      case "Optional" -> items.map(Optional::of).toList();
      case "Map" -> items.map(item -> Map.of(samples(arguments[0]).getFirst(), item)).toList();
      default -> samples(raw);
    };
  }

  private static List<?> records(Class<?> type) {
    List<RecordComponent> fields = List.of(type.getRecordComponents());
    List<List<?>> values =
        fields.stream().<List<?>>map(it -> samples(it.getGenericType())).toList();
    int count = values.stream().mapToInt(List::size).max().orElse(1);
    List<Object> records = new ArrayList<>();
    try {
      Constructor<?> constructor =
          type.getDeclaredConstructor(
              fields.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      while (records.size() < count) {
        records.add(
            constructor.newInstance(
                values.stream().map(it -> it.get(records.size() % it.size())).toArray()));
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("add a value of %s to PLAIN".formatted(type), e);
    }
    return records;
  }
}
