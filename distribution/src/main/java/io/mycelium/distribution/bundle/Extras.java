package io.mycelium.distribution.bundle;

import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.trust.VerificationException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The optional parts of a declaration that concern the component's context and its callers.
 *
 * @param dataBytes the quota that it needs for its data directory; 0 for the node's default
 * @param scratchBytes the same for its scratch directory
 * @param permissions some of {@link #PERMISSIONS}; sorted, each once
 * @param inputs for each operation that says so, its inputs as {@link OperationInput} reads them
 * @param extension the {@link Extension} as JSON; empty for none
 * @param program how the component's files are run; null unless the isolation is {@link
 *     Isolation#PROGRAM}
 * @param unpacked the unpacked size of its archives; null unless the manifest is of version 3
 */
public record Extras(
    long dataBytes,
    long scratchBytes,
    List<String> permissions,
    Map<String, String> inputs,
    String extension,
    @Nullable Program program,
    @Nullable Unpacked unpacked) {
  /** Allows {@code tasks()}. */
  public static final String SUBMIT_TASKS = "submit-tasks";

  /** Allows reading the audit events of other components. */
  public static final String READ_AUDIT = "read-audit";

  /** Allows {@code kubernetes()}. */
  public static final String KUBERNETES = "kubernetes";

  /** Allows {@code updates()}. */
  public static final String MANAGE_UPDATES = "manage-updates";

  /** Allows {@code steps()}. */
  public static final String RUN_STEPS = "run-steps";

  /**
   * Marks a program that {@linkplain Program#runsCommands runs commands}. Versions that would not
   * check who sends them can't read a manifest with it.
   */
  public static final String RUN_COMMANDS = "run-commands";

  /** All permissions. */
  public static final List<String> PERMISSIONS =
      List.of(KUBERNETES, MANAGE_UPDATES, READ_AUDIT, RUN_COMMANDS, RUN_STEPS, SUBMIT_TASKS);

  /** The extras of a component that declares none. */
  public static final Extras NONE = new Extras(0, 0, List.of(), Map.of());

  /** Refuses negative quotas, unknown permissions and malformed inputs. */
  public Extras {
    if (dataBytes < 0 || scratchBytes < 0) {
      throw malformed(
          "quotas of %d and %d bytes: one is negative".formatted(dataBytes, scratchBytes));
    }
    for (String permission : permissions) {
      if (!PERMISSIONS.contains(permission)) {
        throw malformed(
            "permission '%s' is none of %s".formatted(Names.shorten(permission), PERMISSIONS));
      }
    }
    inputs.forEach(
        (operation, text) -> {
          Names.checkLine("inputs of operation " + operation, text);
          var _ = OperationInput.parse(text);
        });
    if (program != null && program.packed() != (unpacked != null)) {
      throw malformed("a program is packed if and only if its unpacked size is stated");
    }
    if (program != null && unpacked != null && program.sandbox().image() != null) {
      if (unpacked.paths() > Image.MAX_PATHS || unpacked.bytes() > Image.MAX_BYTES) {
        throw malformed(
            "an image of %d paths and %d bytes; at most %d and %d are allowed"
                .formatted(unpacked.paths(), unpacked.bytes(), Image.MAX_PATHS, Image.MAX_BYTES));
      }
    } else if (program != null && unpacked != null && unpacked.paths() > Pack.MAX_PATHS) {
      throw malformed(
          "a program of %d paths; at most %d are allowed"
              .formatted(unpacked.paths(), Pack.MAX_PATHS));
    }
    permissions = List.copyOf(new TreeSet<>(permissions));
    inputs = Collections.unmodifiableMap(new TreeMap<>(inputs));
  }

  /** Extras without an extension or a program. */
  public Extras(
      long dataBytes, long scratchBytes, List<String> permissions, Map<String, String> inputs) {
    this(dataBytes, scratchBytes, permissions, inputs, "", null, null);
  }

  /** The same for a manifest of version 3, or with null for one of version 2. */
  Extras withUnpacked(@Nullable Unpacked size) {
    Program run =
        program == null
            ? null
            : new Program(
                program.operations(),
                program.env(),
                program.network(),
                program.executables(),
                program.links(),
                size != null,
                program.sandbox());
    return new Extras(dataBytes, scratchBytes, permissions, inputs, extension, run, size);
  }

  /** The same with the executable files and links of a tree in its program. */
  Extras listing(ProgramTree tree) {
    Program run = Objects.requireNonNull(program);
    Program listed =
        new Program(
            run.operations(),
            run.env(),
            run.network(),
            tree.executables(),
            tree.links(),
            false,
            run.sandbox());
    return new Extras(dataBytes, scratchBytes, permissions, inputs, extension, listed, null);
  }

  Extras withEnv(Map<String, String> env) {
    Program run = Objects.requireNonNull(program);
    Program changed =
        new Program(
            run.operations(),
            env,
            run.network(),
            run.executables(),
            run.links(),
            run.packed(),
            run.sandbox());
    return new Extras(dataBytes, scratchBytes, permissions, inputs, extension, changed, unpacked);
  }

  static VerificationException malformed(String message) {
    return new VerificationException(VerificationException.Reason.MALFORMED_MANIFEST, message);
  }
}
