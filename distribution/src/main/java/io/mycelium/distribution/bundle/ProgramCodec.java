package io.mycelium.distribution.bundle;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.extension.HealthCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@link Program} of a manifest as CBOR. An operation is a map, so that it can gain keys. */
final class ProgramCodec {
  private static final int PARTS = 5;
  private static final int COMMAND_KEY = 0;
  private static final int HEALTH_KEY = 1;
  private static final int SPEC_KEY = 2;
  private static final int SPEC_PARTS = 4;
  private static final int SOURCES_PARTS = 2;
  private static final int HEALTH_PARTS = 5;
  private static final int SANDBOX_PARTS = 5;
  private static final int IMAGE_PARTS = 3;
  private static final int MAX_TEXT_BYTES = 4 * Program.MAX_WORD_LENGTH;

  private ProgramCodec() {}

  static void write(CborWriter out, Program program) {
    boolean plain = program.sandbox().equals(SandboxSpec.NONE);
    out.array(plain ? PARTS : PARTS + 1);
    writeMap(out, program.operations(), operation -> writeOperation(out, operation));
    writeMap(out, program.env(), out::text);
    out.integer(program.network() ? 1 : 0);
    writeList(out, program.executables());
    writeMap(out, program.links(), out::text);
    if (!plain) {
      writeSandbox(out, program.sandbox());
    }
  }

  static Program read(CborReader in) {
    int parts = in.array(PARTS + 1);
    ManifestCodec.exactly(Math.min(parts, PARTS), PARTS, "parts of a program");
    Map<String, Program.Operation> operations = readMap(in, () -> readOperation(in));
    Map<String, String> env = readMap(in, () -> in.text(MAX_TEXT_BYTES));
    boolean network = in.integer(0, 1) == 1;
    List<String> executables = readList(in);
    TreeSet<String> sorted = new TreeSet<>(executables);
    if (!List.copyOf(sorted).equals(executables)) {
      throw Extras.malformed("the executable files of a program are not sorted");
    }
    return new Program(
        operations,
        env,
        network,
        sorted,
        readMap(in, () -> in.text(MAX_TEXT_BYTES)),
        false,
        parts == PARTS ? SandboxSpec.NONE : readSandbox(in));
  }

  private static void writeSandbox(CborWriter out, SandboxSpec spec) {
    boolean hasVolumes = !spec.volumes().isEmpty();
    out.array(hasVolumes ? SANDBOX_PARTS + 1 : SANDBOX_PARTS);
    writeMap(out.text(spec.user()), spec.workdirs(), out::text);
    writeList(out, spec.folders());
    writeList(out, spec.devices());
    Image image = spec.image();
    out.array(image == null ? 0 : IMAGE_PARTS);
    if (image != null) {
      out.text(image.source()).bytes(image.digest().bytes()).integer(image.conda() ? 1 : 0);
    }
    if (hasVolumes) {
      writeList(out, spec.volumes());
    }
  }

  private static SandboxSpec readSandbox(CborReader in) {
    int parts = in.array(SANDBOX_PARTS + 1);
    ManifestCodec.exactly(Math.min(parts, SANDBOX_PARTS), SANDBOX_PARTS, "parts of a sandbox");
    SandboxSpec spec =
        new SandboxSpec(
            in.text(MAX_TEXT_BYTES),
            readMap(in, () -> in.text(MAX_TEXT_BYTES)),
            readList(in),
            readList(in),
            readImage(in),
            parts == SANDBOX_PARTS ? List.of() : readList(in));
    if (parts > SANDBOX_PARTS && spec.volumes().isEmpty()) {
      throw Extras.malformed("an empty list of volumes is written by leaving it out");
    }
    if (spec.equals(SandboxSpec.NONE)) {
      throw Extras.malformed("an empty sandbox is written by leaving it out");
    }
    return spec;
  }

  private static @Nullable Image readImage(CborReader in) {
    int parts = in.array(IMAGE_PARTS);
    if (parts == 0) {
      return null;
    }
    ManifestCodec.exactly(parts, IMAGE_PARTS, "parts of an image");
    return new Image(
        in.text(MAX_TEXT_BYTES), Digest.ofRaw(in.bytes(Digest.BYTES)), in.integer(0, 1) == 1);
  }

  private static Program.Operation readOperation(CborReader in) {
    int fields = in.map(SPEC_KEY + 1);
    if (fields == 0) {
      throw Extras.malformed("an operation has no command");
    }
    in.literal(COMMAND_KEY);
    List<String> command = readList(in);
    if (fields == 1) {
      return new Program.Operation(command);
    }
    if (in.integer(HEALTH_KEY, fields == 2 ? SPEC_KEY : HEALTH_KEY) == SPEC_KEY) {
      return new Program.Operation(command, null, readSpec(in));
    }
    HealthCheck health = readHealth(in);
    if (fields == 2) {
      return new Program.Operation(command, health);
    }
    in.literal(SPEC_KEY);
    return new Program.Operation(command, health, readSpec(in));
  }

  private static OperationSpec readSpec(CborReader in) {
    ManifestCodec.exactly(in.array(SPEC_PARTS), SPEC_PARTS, "parts of an operation's spec");
    OperationSpec spec =
        new OperationSpec(
            readSources(in), in.integer(0, Long.MAX_VALUE), in.integer(0, 1) == 1, readList(in));
    if (spec.equals(OperationSpec.NONE)) {
      throw Extras.malformed("an operation's empty spec is written by leaving it out");
    }
    return spec;
  }

  private static OperationSpec.@Nullable Sources readSources(CborReader in) {
    int parts = in.array(SOURCES_PARTS);
    if (parts == 0) {
      return null;
    }
    ManifestCodec.exactly(parts, SOURCES_PARTS, "parts of an operation's sources");
    return new OperationSpec.Sources(readList(in), Digest.ofRaw(in.bytes(Digest.BYTES)));
  }

  private static void writeSpec(CborWriter out, OperationSpec spec) {
    OperationSpec.Sources sources = spec.sources();
    out.array(SPEC_PARTS).array(sources == null ? 0 : SOURCES_PARTS);
    if (sources != null) {
      writeList(out, sources.paths());
      out.bytes(sources.digest().bytes());
    }
    writeList(out.integer(spec.memoryBytes()).integer(spec.scratch() ? 1 : 0), spec.outputs());
  }

  private static HealthCheck readHealth(CborReader in) {
    ManifestCodec.exactly(in.array(HEALTH_PARTS), HEALTH_PARTS, "parts of a health check");
    try {
      return HealthCheck.of(HealthCheck.Kind.valueOf(in.text(MAX_TEXT_BYTES)), readList(in))
          .withTimes((_, _) -> Duration.ofMillis(in.integer(0, Integer.MAX_VALUE)));
    } catch (IllegalArgumentException e) {
      throw Extras.malformed("a health check is malformed: " + e.getMessage());
    }
  }

  private static void writeOperation(CborWriter out, Program.Operation operation) {
    HealthCheck health = operation.health();
    boolean hasSpec = !operation.spec().equals(OperationSpec.NONE);
    out.map(1 + (health == null ? 0 : 1) + (hasSpec ? 1 : 0));
    writeList(out.integer(COMMAND_KEY), operation.command());
    if (health != null) {
      writeList(
          out.integer(HEALTH_KEY).array(HEALTH_PARTS).text(health.kind().name()), health.target());
      out.integer(health.interval().toMillis());
      out.integer(health.timeout().toMillis());
      out.integer(health.startTimeout().toMillis());
    }
    if (hasSpec) {
      writeSpec(out.integer(SPEC_KEY), operation.spec());
    }
  }

  private static void writeList(CborWriter out, Collection<String> texts) {
    out.array(texts.size());
    texts.forEach(out::text);
  }

  private static List<String> readList(CborReader in) {
    List<String> texts = new ArrayList<>();
    for (int left = in.array(BundleLimits.MAX_ENTRIES); left > 0; left--) {
      texts.add(in.text(MAX_TEXT_BYTES));
    }
    return texts;
  }

  static <V> void writeMap(CborWriter out, Map<String, V> map, Consumer<V> value) {
    Map<String, V> sorted = new TreeMap<>(CborWriter::compareTextKeys);
    sorted.putAll(map);
    out.map(sorted.size());
    sorted.forEach(
        (key, each) -> {
          out.text(key);
          value.accept(each);
        });
  }

  private static <V> Map<String, V> readMap(CborReader in, Supplier<V> value) {
    Map<String, V> map = new TreeMap<>();
    for (int left = in.map(BundleLimits.MAX_ENTRIES); left > 0; left--) {
      map.put(in.text(MAX_TEXT_BYTES), value.get());
    }
    return map;
  }
}
