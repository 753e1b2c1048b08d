package io.mycelium.actors.step;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.release.Release;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a key that all tasks of one operation share.
 *
 * @param version the release that new tasks run; the key has only its content
 * @param content see {@link #contentOf}
 * @param settings a digest of the settings of the component and its dependencies
 * @param leftOut the inputs of the component that no key covers, in words
 * @param byNode whether its bundle, folders, devices or settings differ between nodes, so that the
 *     key has a task's placement options
 * @param baseline what its tasks run with, and no part of the key; null before all nodes can keep
 *     one
 */
public record Recipe(
    ComponentId component,
    Version version,
    Digest content,
    Digest settings,
    List<String> leftOut,
    boolean byNode,
    @Added @Nullable Baseline baseline) {
  /** The salt of erasable work, which so shares no task with plain work. */
  public static final String ERASABLE = "erasable";

  /** Copies the list. */
  public Recipe {
    leftOut = List.copyOf(leftOut);
  }

  /** A recipe whose tasks take the dependencies and settings that are current at their start. */
  public Recipe(
      ComponentId component,
      Version version,
      Digest content,
      Digest settings,
      List<String> leftOut,
      boolean byNode) {
    this(component, version, content, settings, leftOut, byNode, null);
  }

  /** The same recipe with another baseline, or with none. */
  public Recipe with(@Nullable Baseline other) {
    return new Recipe(component, version, content, settings, leftOut, byNode, other);
  }

  /** The key of work; only work with the same {@code salt} shares it. */
  public Digest key(Work work, String salt) {
    Stream<Object> common =
        Stream.of(
            component,
            content,
            settings,
            leftOut,
            byNode ? List.of(work.requirements(), work.options().where()) : "",
            salt,
            work.operation(),
            Digest.of(work.input()));
    return digest(
        Stream.concat(common, work.files().stream().map(file -> file.digest() + file.name())));
  }

  /** The task for this work, which runs exactly this version. */
  public NetworkTask task(Work work) {
    return new NetworkTask.RunComponent(
            component, VersionRange.exactly(version), work.with(work.options().unbatched()))
        .withBaseline(baseline);
  }

  /**
   * A digest of the files and commands that an operation runs with, without versions. For one with
   * sources, it has nothing else of the operation's own release.
   *
   * @param releases that of the component, and those of its dependencies
   */
  public static Digest contentOf(List<Release> releases, ComponentId component, String operation) {
    return digest(
        releases.stream()
            .flatMap(Release::bundles)
            .map(bundle -> bundle.verified().manifest())
            .map(is -> is.component().equals(component) ? contentOf(is, operation) : contentOf(is))
            .sorted());
  }

  private static Digest contentOf(Manifest manifest, String name) {
    Program program = manifest.program().orElse(null);
    Program.Operation operation = program == null ? null : program.operations().get(name);
    if (program == null || operation == null) {
      return contentOf(manifest);
    }
    OperationSpec spec = operation.spec();
    Digest folder = digest(Stream.concat(Stream.of(spec.scratch()), spec.outputs().stream()));
    if (spec.sources() == null) {
      // INVARIANT: without these fields the digest is that of version 0.3.0.
      return spec.scratch() || !spec.outputs().isEmpty()
          ? digest(Stream.of(contentOf(manifest), folder))
          : contentOf(manifest);
    }
    return digest(
        Stream.of(
            "sources",
            manifest.component(),
            manifest.platform(),
            spec.sources().digest(),
            folder,
            digest(operation.command().stream()),
            operation.health() != null,
            digest(program.env()),
            program.network(),
            program.sandbox().user(),
            program.sandbox().workdirs().getOrDefault(name, ""),
            program.sandbox().folders(),
            program.sandbox().devices()));
  }

  private static Digest contentOf(Manifest manifest) {
    return digest(
        Stream.concat(
            Stream.of(
                manifest.component(), manifest.platform(), manifest.root(), manifest.mainClass()),
            Stream.concat(
                manifest.entries().stream(),
                manifest.program().stream().flatMap(Recipe::fieldsOf))));
  }

  private static Stream<Object> fieldsOf(Program program) {
    return Stream.of(
        digest(
            new TreeMap<>(program.operations())
                .entrySet().stream()
                    .map(each -> each.getKey() + digest(each.getValue().command().stream()))),
        digest(program.env()),
        program.network(),
        digest(program.executables().stream().sorted()),
        digest(program.links()),
        program.sandbox().user(),
        digest(program.sandbox().workdirs()),
        program.sandbox().folders(),
        program.sandbox().devices());
  }

  /** A digest of keys and values, in the order of the keys. */
  public static Digest digest(Map<String, String> fields) {
    return digest(
        new TreeMap<>(fields)
            .entrySet().stream().flatMap(is -> Stream.of(is.getKey(), is.getValue())));
  }

  /** Each text follows its length, so that no two sequences have the same encoding. */
  private static Digest digest(Stream<?> fields) {
    MessageDigest sha = Digest.sha256();
    fields.forEach(
        field -> {
          byte[] text = field.toString().getBytes(UTF_8);
          sha.update(ByteBuffer.allocate(Integer.BYTES).putInt(text.length).array());
          sha.update(text);
        });
    return Digest.ofRaw(sha.digest());
  }
}
