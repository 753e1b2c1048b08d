package io.mycelium.distribution.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.api.json.Json;
import io.mycelium.distribution.extension.JsonFields;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A declaration as JSON: one field for each of its parts, always in the same order; the isolation
 * is left out where it is a layer. {@code docs/reference/component-manifest.md} is the
 * specification.
 */
final class DeclarationJson {
  /** The version of this form. */
  static final long VERSION = 1;

  private static final String FORM = "prepared";
  private static final String COMPONENT = "component";
  private static final String CONTRACT = "contract";
  private static final String RANGE = "range";
  private static final String ISOLATION = "isolation";
  private static final String RESTRICTED = "restricted";
  private static final String DATA = "dataBytes";
  private static final String SCRATCH = "scratchBytes";
  private static final String PERMISSIONS = "permissions";
  private static final String INPUTS = "inputs";
  private static final String EXTENSION = "extension";
  private static final String COMMANDS = "commands";

  private DeclarationJson() {}

  static byte[] write(Declaration declaration) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put(FORM, VERSION);
    fields.put(COMPONENT, declaration.component().value());
    fields.put("version", declaration.version().toString());
    fields.put("mainClass", declaration.mainClass());
    fields.put("moduleName", declaration.moduleName());
    fields.put("api", declaration.api().toString());
    fields.put("platform", declaration.platform());
    fields.put(
        "dependencies",
        declaration.dependencies().stream()
            .map(each -> link(COMPONENT, each.component().value(), each.range()))
            .toList());
    fields.put("provides", services(declaration.provides()));
    fields.put("requires", services(declaration.requires()));
    fields.put("retentionSeconds", declaration.retention().toSeconds());
    fields.put("memoryBytes", declaration.memoryBytes());
    fields.put("operations", declaration.operations());
    if (declaration.isolation() != Isolation.LAYER) {
      fields.put(ISOLATION, declaration.isolation().text());
    }
    if (declaration.restricted()) {
      fields.put(RESTRICTED, true);
    }
    Extras extras = declaration.extras();
    if (!extras.equals(Extras.NONE)) {
      fields.put(DATA, extras.dataBytes());
      fields.put(SCRATCH, extras.scratchBytes());
      fields.put(PERMISSIONS, extras.permissions());
      fields.put(INPUTS, extras.inputs());
    }
    if (!extras.extension().isEmpty()) {
      fields.put(EXTENSION, Json.object(extras.extension().getBytes(UTF_8)));
    }
    Program program = extras.program();
    if (program != null) {
      Map<String, List<String>> commands = new TreeMap<>();
      program.operations().forEach((name, operation) -> commands.put(name, operation.command()));
      fields.put(COMMANDS, commands);
    }
    return Json.indented(fields);
  }

  private static List<Map<String, String>> services(List<Service> services) {
    return services.stream().map(each -> link(CONTRACT, each.contract(), each.range())).toList();
  }

  private static Map<String, String> link(String kind, String name, VersionRange range) {
    Map<String, String> link = new LinkedHashMap<>();
    link.put(kind, name);
    link.put(RANGE, range.toString());
    return link;
  }

  /**
   * Reads the form that {@link #write} writes; fields may come in any order.
   *
   * @throws VerificationException if a field is missing, unknown or not allowed
   */
  static Declaration read(byte[] json) {
    try {
      return new JsonFields(Json.object(json)).whole(DeclarationJson::read);
    } catch (IllegalArgumentException e) {
      throw new VerificationException(Reason.MALFORMED_MANIFEST, String.valueOf(e.getMessage()), e);
    }
  }

  private static Declaration read(JsonFields fields) {
    long form = fields.number(FORM);
    if (form != VERSION) {
      throw new VerificationException(
          Reason.UNSUPPORTED_VERSION,
          "prepared form %d; this program reads form %d".formatted(form, VERSION));
    }
    Declaration declaration =
        new Declaration(
            new ComponentId(fields.text(COMPONENT)),
            Version.parse(fields.text("version")),
            fields.text("mainClass"),
            fields.text("moduleName"),
            VersionRange.parse(fields.text("api")),
            Platform.require(fields.text("platform")),
            links(
                fields,
                "dependencies",
                COMPONENT,
                (name, range) -> new Dependency(new ComponentId(name), range)),
            links(fields, "provides", CONTRACT, Service::new),
            links(fields, "requires", CONTRACT, Service::new),
            Duration.ofSeconds(fields.number("retentionSeconds")),
            fields.number("memoryBytes"),
            fields.texts("operations"),
            fields.has(ISOLATION) ? Isolation.parse(fields.text(ISOLATION)) : Isolation.LAYER,
            fields.flag(RESTRICTED),
            new Extras(
                fields.has(DATA) ? fields.number(DATA) : 0,
                fields.has(SCRATCH) ? fields.number(SCRATCH) : 0,
                fields.list(PERMISSIONS),
                fields.has(INPUTS) ? fields.texts(INPUTS) : Map.of(),
                "",
                fields.has(COMMANDS) ? program(fields.object(COMMANDS)) : null,
                null));

    return fields.has(EXTENSION)
        ? declaration.withExtension(new String(Json.bytes(fields.object(EXTENSION)), UTF_8))
        : declaration;
  }

  private static Program program(Map<?, ?> commands) {
    JsonFields lists = new JsonFields(commands);
    Map<String, Program.Operation> operations = new TreeMap<>();
    commands.keySet().stream()
        .map(String::valueOf)
        .forEach(name -> operations.put(name, new Program.Operation(lists.list(name))));
    return new Program(operations, Map.of(), false, Set.of(), Map.of());
  }

  private static <L> List<L> links(
      JsonFields fields, String name, String kind, BiFunction<String, VersionRange, L> make) {
    return fields.objects(
        name, link -> make.apply(link.text(kind), VersionRange.parse(link.text(RANGE))));
  }
}
