package io.mycelium.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

/**
 * Lists the commands, settings, routes, metrics and JSON fields of the program on the class path,
 * one a line. {@code compatibility/make-samples} compiles this class alone against a release.
 */
final class Surface {
  /** Marks a request whose answer is listed with its values. */
  static final String WITH_VALUES = "= ";

  /** Follows a request, before the names of the fields whose values are listed. */
  private static final String WITH_VALUES_OF = " => ";

  /** Precedes each field of an answer in the stored text. */
  static final String INDENT = "  ";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

  /** When a task was submitted, and whether a checkpoint is due, differ from run to run. */
  private static final Pattern OF_THE_MOMENT =
      Pattern.compile("\\.facts\\.submitted = .*|\\.unproven\\.(entity|index|number): .*");

  private final Path folder;
  private final Path fleet;

  /** For a folder with the samples and a running fleet in {@code fleet/}. */
  Surface(Path folder) {
    this.folder = folder;
    this.fleet = folder.resolve("fleet");
  }

  /** Takes {@code lists FOLDER OUTPUT_FOLDER} or {@code answers FOLDER OUTPUT_FILE REQUESTS}. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Surface surface = new Surface(Path.of(arguments[1]));
    if (arguments[0].equals("lists")) {
      surface.writeLists(Path.of(arguments[2]));
    } else {
      surface.writeAnswers(Path.of(arguments[2]), Path.of(arguments[3]));
    }
  }

  private void writeLists(Path out) throws IOException, InterruptedException {
    Set<String> commands = commands();
    Files.write(out.resolve("bench.txt"), commands.stream().filter(Surface::isBench).toList());
    commands.removeIf(Surface::isBench);
    Files.write(out.resolve("commands.txt"), commands);
    Files.write(out.resolve("settings.txt"), settings());
    Files.write(out.resolve("routes.txt"), routes());
    Files.write(out.resolve("metrics.txt"), metrics());
  }

  private void writeAnswers(Path out, Path requests) throws IOException, InterruptedException {
    List<String> answers = new ArrayList<>();
    for (String request : Files.readAllLines(requests)) {
      if (!request.isEmpty() && !request.startsWith("#")) {
        answers.add(request);
        fields(request).forEach(field -> answers.add(INDENT + field));
      }
    }
    Files.write(out, answers);
  }

  /** These are in the modules {@code benchmarks} and {@code simulation}. */
  private static boolean isBench(String command) {
    return command.startsWith("bench") || command.startsWith("simulate");
  }

  /** Each visible command, flag and positional parameter, and the values of enumerations. */
  static Set<String> commands() {
    Set<String> lines = new TreeSet<>();
    addCommand("", Mycelium.commandLine(), lines);
    return lines;
  }

  private static void addCommand(String prefix, CommandLine command, Set<String> lines) {
    var spec = command.getCommandSpec();
    spec.optionsMap().forEach((name, option) -> addArgument(prefix + name, option, lines));
    spec.positionalParameters()
        .forEach(each -> addArgument(prefix + "#" + each.index().min(), each, lines));
    command
        .getSubcommands()
        .forEach(
            (name, child) -> {
              if (!child.getCommandSpec().usageMessage().hidden()) {
                lines.add(prefix + name);
                addCommand(prefix + name + " ", child, lines);
              }
            });
  }

  private static void addArgument(String name, ArgSpec argument, Set<String> lines) {
    lines.add(argument.isOption() && argument.arity().max() > 0 ? name + "=" : name);
    if (argument.completionCandidates() != null) {
      argument.completionCandidates().forEach(value -> lines.add(name + "=" + value));
    }
  }

  /** Each key below {@code mycelium} in the {@code reference.conf} files. */
  static Set<String> settings() {
    Set<String> lines = new TreeSet<>();
    addSetting(
        "mycelium",
        ConfigFactory.parseResources("reference.conf").resolve().getObject("mycelium"),
        lines);
    return lines;
  }

  private static void addSetting(String key, ConfigValue value, Set<String> lines) {
    if (value instanceof ConfigObject object) {
      object.forEach((name, child) -> addSetting(key + "." + name, child, lines));
    }
    lines.add(key);
  }

  /** Each route of the served OpenAPI document with its parameters, statuses and body fields. */
  Set<String> routes() throws IOException, InterruptedException {
    JsonNode api = JSON.readTree(http("GET /openapi.json", "").body());
    Set<String> lines = new TreeSet<>();
    for (var path : api.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        String route = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
        JsonNode operation = method.getValue();
        lines.add(route);
        for (JsonNode parameter : operation.path("parameters")) {
          lines.add(route + " parameter " + resolved(api, parameter).path("name").asText());
        }
        for (JsonNode body : operation.at("/requestBody/content")) {
          resolved(api, body.path("schema"))
              .path("properties")
              .fieldNames()
              .forEachRemaining(name -> lines.add(route + " body " + name));
        }
        operation
            .path("responses")
            .fieldNames()
            .forEachRemaining(status -> lines.add(route + " status " + status));
      }
    }
    for (JsonNode codes : api.at("/components/schemas/Error").findValues("enum")) {
      codes.forEach(code -> lines.add("error " + code.asText()));
    }
    return lines;
  }

  private static JsonNode resolved(JsonNode api, JsonNode node) {
    return node.has("$ref") ? api.at(node.get("$ref").asText().substring(1)) : node;
  }

  /** The name and type of each served metric, and the names of its labels. */
  Set<String> metrics() throws IOException, InterruptedException {
    Set<String> lines = new TreeSet<>();
    for (String line : http("GET /metrics").body().lines().toList()) {
      if (line.startsWith("# TYPE ")) {
        lines.add(line.substring("# TYPE ".length()));
      } else if (!line.startsWith("#")) {
        String name = line.replaceFirst("[{ ].*", "");
        LABEL.matcher(line).results().forEach(it -> lines.add(name + " label " + it.group(1)));
      }
    }
    return lines;
  }

  /** Makes a request as {@code compatibility/parts/fleet.requests} has them; lists its answer. */
  Set<String> fields(String request) throws IOException, InterruptedException {
    boolean allValues = request.startsWith(WITH_VALUES);
    String[] parts =
        request.substring(allValues ? WITH_VALUES.length() : 0).split(WITH_VALUES_OF, 2);
    String call =
        parts[0].contains("NODE")
            ? parts[0].replace("NODE", node().path("node").asText())
            : parts[0];
    Set<String> lines = new TreeSet<>();
    List<JsonNode> answers;
    if (call.matches("(GET|POST) .*")) {
      var response = http(call);
      lines.add("status " + response.statusCode());
      answers = List.of(JSON.readTree(response.body()));
    } else {
      answers = command(call);
    }
    for (JsonNode answer : answers) {
      if (allValues) {
        addValues("", answer, (_, value) -> !isSentence(value.asText()), lines);
      } else {
        addTypes("", answer, lines);
      }
      if (parts.length > 1) {
        String named = ".*\\.(%s)".formatted(parts[1].replace(',', '|'));
        addValues("", withParsedResult(answer), (path, _) -> path.matches(named), lines);
      }
    }
    lines.removeIf(OF_THE_MOMENT.asMatchPredicate());
    return lines;
  }

  private static JsonNode withParsedResult(JsonNode answer) throws IOException {
    if (answer.path("facts") instanceof ObjectNode facts
        && facts.path("result").asText().startsWith("{")) {
      facts.set("result", JSON.readTree(facts.path("result").asText()));
    }
    return answer;
  }

  private static void addTypes(String path, JsonNode node, Set<String> lines) {
    if (node.isObject()) {
      node.properties().forEach(it -> addTypes(path + "." + it.getKey(), it.getValue(), lines));
    } else if (node.isArray()) {
      lines.add(path + "[]");
      node.forEach(item -> addTypes(path + "[]", item, lines));
    } else {
      lines.add(path + ": " + node.getNodeType().name().toLowerCase(Locale.ROOT));
    }
  }

  private static void addValues(
      String path, JsonNode node, BiPredicate<String, JsonNode> wanted, Set<String> lines) {
    if (node.isObject()) {
      node.properties()
          .forEach(it -> addValues(path + "." + it.getKey(), it.getValue(), wanted, lines));
      return;
    }
    if (wanted.test(path, node)) {
      lines.add(node.isArray() ? path + "[]" : path + " = " + node);
    }
    node.forEach(
        item -> addValues(path + "[" + item.path("name").asText() + "]", item, wanted, lines));
  }

  /** Sentences may be reworded. */
  private static boolean isSentence(String text) {
    return text.contains(" ") && !text.startsWith("{");
  }

  /** Runs a command in this JVM, and returns the JSON values that it printed. */
  List<JsonNode> command(String line) throws IOException {
    List<String> words = new ArrayList<>();
    for (String word : (line + " -o json").split(" ", -1)) {
      words.add(word.replace("DIR", folder.toString()));
    }
    if (!line.matches("(bundle|init|keys show|keys generate) .*")) {
      words.addAll(List.of("--data", fleet.toString()));
    }
    String[] arguments = words.toArray(String[]::new);
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        Mycelium.commandLineFor(arguments)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(arguments);
    if (code != 0) {
      throw new AssertionError("'%s' exited with %d: %s%s".formatted(line, code, out, err));
    }
    return JSON.readerFor(JsonNode.class)
        .<JsonNode>readValues(JSON.createParser(out.toString()))
        .readAll();
  }

  /** Sends {@code METHOD PATH [BODY]} to the first node, with the operator's token. */
  HttpResponse<String> http(String call) throws IOException, InterruptedException {
    return http(call, JSON.readTree(fleet.resolve("client.json").toFile()).path("token").asText());
  }

  /** Sends {@code METHOD PATH [BODY]} to the first node. */
  HttpResponse<String> http(String call, String token) throws IOException, InterruptedException {
    String[] parts = call.split(" ", 3);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node().path("httpPort") + parts[1]))
            .header("Authorization", "Bearer " + token)
            .method(parts[0], HttpRequest.BodyPublishers.ofString(parts.length > 2 ? parts[2] : ""))
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request, HttpResponse.BodyHandlers.ofString());
    }
  }

  private JsonNode node() throws IOException {
    JsonNode ready = JSON.readTree(fleet.resolve("warden.json").toFile()).at("/nodes/0/ready");
    if (!ready.has("httpPort")) {
      throw new IOException("the node of %s is not ready".formatted(fleet));
    }
    return ready;
  }
}
