package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.Version;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.runtime.event.EventType;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whatever one node writes and another must read is listed with the version that introduced it. */
class IntroducedFormatsTest {
  private static final Path LIST = Path.of("src/test/resources/introduced.txt");
  private static final int LINES_OF_THE_FIRST_VERSION = 455;

  @Test
  void formats_areListed() throws Exception {
    Set<String> unlisted = formats();
    Files.readAllLines(LIST).forEach(line -> unlisted.remove(line.split(" ", 2)[1]));

    assertThat(unlisted)
        .withFailMessage(
            """
            Older nodes can't read what follows. Refuse the command that first writes it with \
            VersionGate.refusal(Feature), for a statement or a manifest in VersionGate.featureOf; \
            see docs/internals/compatibility.md. Then add these lines to node-app/%s:
            %s""",
            LIST,
            String.join(
                "\n", unlisted.stream().map(each -> ProgramVersion.CURRENT + " " + each).toList()))
        .isEmpty();
  }

  @Test
  void list_addsNothingToTheFirstVersion_andNamesNoFutureOne() throws IOException {
    List<Version> versions =
        Files.readAllLines(LIST).stream()
            .map(line -> Version.parse(line.split(" ", 2)[0]))
            .toList();

    assertThat(versions)
        .allSatisfy(each -> assertThat(each).isBetween(VersionGate.FIRST, ProgramVersion.CURRENT))
        .filteredOn(VersionGate.FIRST::equals)
        .hasSize(LINES_OF_THE_FIRST_VERSION);
  }

  /** The compiler notices a new event of a task, a job or a schedule, but no new kind of entity. */
  @Test
  void storedTypesThatCanNameFiles_areKnownToTheReferences() throws Exception {
    Set<String> naming = new TreeSet<>();
    for (Class<?> type : typesWithFormats()) {
      EventType stored = type.getAnnotation(EventType.class);
      if (stored != null) {
        Set<Class<?>> carried = new HashSet<>();
        collect(type, carried);
        if (carried.contains(TaskFile.class) || carried.contains(StoredFile.class)) {
          naming.add(stored.name());
        }
      }
    }
    // Bodies are stored within events. Stubs, residents and services have work without files.
    naming.removeIf(name -> name.matches("(network-task|resident|service)[.].*|task.archived"));

    assertThat(naming)
        .as("the types that NamedFiles and ReferenceReader handle")
        .containsExactly(
            "job.item-page",
            "job.state",
            "job.submitted",
            "schedule.rule-set",
            "schedule.state",
            "task.cancelled",
            "task.failed",
            "task.log-kept",
            "task.predecessor-succeeded",
            "task.submitted",
            "task.succeeded");
  }

  private static List<Class<?>> typesWithFormats() throws IOException, ClassNotFoundException {
    List<Class<?>> types = new ArrayList<>();
    for (String module : List.of("actors", "component-runtime")) {
      Path classes = Rooms.ROOT.resolve(module).resolve("target/classes");
      try (Stream<Path> files = Files.walk(classes)) {
        for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
          String name = classes.relativize(file).toString().replace(".class", "").replace('/', '.');
          types.add(Class.forName(name, false, EventType.class.getClassLoader()));
        }
      }
    }
    return types;
  }

  private static Set<String> formats() throws IOException, ClassNotFoundException {
    Set<String> formats = new TreeSet<>();
    Set<Class<?>> carried = new HashSet<>();
    for (Class<?> type : typesWithFormats()) {
      EventType stored = type.getAnnotation(EventType.class);
      if (stored != null) {
        formats.add("event %s v%d".formatted(stored.name(), stored.version()));
      }
      if (stored != null || WireMessage.class.isAssignableFrom(type)) {
        collect(type, carried);
      }
    }
    // EveryProtocolTest keeps this file complete.
    Files.readAllLines(Rooms.ROOT.resolve("actors/src/test/resources/messages/names.txt"))
        .forEach(name -> formats.add("message " + name));
    addFields("manifest", Manifest.class, carried, formats);
    addFields("statement", ReleaseStatement.class, carried, formats);
    Extras.PERMISSIONS.forEach(name -> formats.add("permission " + name));
    for (Class<?> type : carried) {
      for (Object value : type.isEnum() ? type.getEnumConstants() : new Object[0]) {
        formats.add("value %s.%s".formatted(nameOf(type), ((Enum<?>) value).name()));
      }
    }
    return formats;
  }

  private static void addFields(
      String kind, Class<?> root, Set<Class<?>> carried, Set<String> formats) {
    Set<Class<?>> types = new HashSet<>();
    collect(root, types);
    carried.addAll(types);
    for (Class<?> type : types) {
      if (type.isRecord() && type.getName().startsWith("io.mycelium.distribution.")) {
        for (RecordComponent field : type.getRecordComponents()) {
          formats.add("%s %s.%s".formatted(kind, nameOf(type), field.getName()));
        }
      }
    }
  }

  /** Adds a type of this project, and all that a value of it may hold. */
  private static void collect(Type type, Set<Class<?>> seen) {
    if (type instanceof ParameterizedType generic) {
      Stream.of(generic.getActualTypeArguments()).forEach(each -> collect(each, seen));
    } else if (type instanceof Class<?> own
        && own.getName().startsWith("io.mycelium.")
        && seen.add(own)) {
      if (own.isRecord()) {
        Stream.of(own.getRecordComponents()).forEach(each -> collect(each.getGenericType(), seen));
      } else if (own.isSealed()) {
        Stream.of(own.getPermittedSubclasses()).forEach(each -> collect(each, seen));
      }
    }
  }

  private static String nameOf(Class<?> type) {
    return type.getName().substring(type.getPackageName().length() + 1).replace('$', '.');
  }
}
