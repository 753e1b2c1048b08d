package io.mycelium.runtime.supervisor;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.json.Json;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The unchanging facts that a later JVM needs about a supervised attempt.
 *
 * @param token random, since sealing and restores use ids again
 * @param hasSecrets whether its output might show a secret
 */
public record AttemptRecord(
    TaskId task,
    long attempt,
    String token,
    ComponentId component,
    Version version,
    boolean hasSecrets,
    Supervisor supervisor,
    Marks marks,
    Resources resources) {
  /** The version of the whole folder's format. */
  private static final int FORMAT = 1;

  /**
   * How the attempt's processes are recognized.
   *
   * @param mark in their environment
   * @param group the name of their control group, if they have one
   * @param stdout the pipe of their standard output, as {@code /proc} names it
   * @param earlierMs the processor time of the items that their sandbox has run before
   */
  public record Marks(String mark, String group, String stdout, long earlierMs) {}

  /**
   * The resources that the program uses on its node.
   *
   * @param port 0 for none
   * @param files the folder of its component's files when it started
   * @param filesInode tells that folder from a later one with the same name
   * @param images the trees of its images
   * @param java the Java runtime that its sandbox shows
   * @param javaInode that of the runtime's launcher; 0 if it is not known
   */
  public record Resources(
      long memoryBytes,
      int milliCpus,
      int port,
      Path files,
      long filesInode,
      List<Path> images,
      Path java,
      long javaInode) {}

  /** The stored form, which is valid only at this place. */
  byte[] encode(String place) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("format", FORMAT);
    json.put("place", place);
    json.put("task", task.value());
    json.put("attempt", attempt);
    json.put("token", token);
    json.put("component", component.value());
    json.put("version", version.toString());
    json.put("hasSecrets", hasSecrets);
    json.put("shell", supervisor.shell().toString());
    json.put("watcher", supervisor.watcher().toString());
    json.put("sandbox", supervisor.sandbox().toString());
    json.put("init", supervisor.init().toString());
    json.put("mark", marks.mark());
    json.put("group", marks.group());
    json.put("stdout", marks.stdout());
    json.put("earlierMs", marks.earlierMs());
    json.put("memoryBytes", resources.memoryBytes());
    json.put("milliCpus", resources.milliCpus());
    json.put("port", resources.port());
    json.put("files", resources.files().toString());
    json.put("filesInode", resources.filesInode());
    json.put("images", resources.images().stream().map(Path::toString).toList());
    json.put("java", resources.java().toString());
    json.put("javaInode", resources.javaInode());
    return Json.bytes(json);
  }

  /**
   * Reads the stored form.
   *
   * @throws IllegalArgumentException if it is damaged, or of another format or place
   */
  static AttemptRecord decode(byte[] stored, String place) {
    Map<String, @Nullable Object> json = Json.object(stored);
    UnaryOperator<String> text =
        key ->
            Optional.ofNullable(json.get(key))
                .orElseThrow(() -> new IllegalArgumentException("the record lacks " + key))
                .toString();
    if (Integer.parseInt(text.apply("format")) != FORMAT
        || !text.apply("place").equals(place)
        || !(json.get("images") instanceof List<?> images)) {
      throw new IllegalArgumentException("the record is of another format, boot or folder");
    }
    return new AttemptRecord(
        new TaskId(text.apply("task")),
        Long.parseLong(text.apply("attempt")),
        text.apply("token"),
        new ComponentId(text.apply("component")),
        Version.parse(text.apply("version")),
        Boolean.parseBoolean(text.apply("hasSecrets")),
        new Supervisor(
            ProcessId.parse(text.apply("shell")),
            ProcessId.parse(text.apply("watcher")),
            ProcessId.parse(text.apply("sandbox")),
            ProcessId.parse(text.apply("init"))),
        new Marks(
            text.apply("mark"),
            text.apply("group"),
            text.apply("stdout"),
            json.containsKey("earlierMs") ? Long.parseLong(text.apply("earlierMs")) : 0),
        new Resources(
            Long.parseLong(text.apply("memoryBytes")),
            Integer.parseInt(text.apply("milliCpus")),
            Integer.parseInt(text.apply("port")),
            Path.of(text.apply("files")),
            Long.parseLong(text.apply("filesInode")),
            images.stream().map(each -> Path.of(String.valueOf(each))).toList(),
            Path.of(text.apply("java")),
            json.containsKey("javaInode") ? Long.parseLong(text.apply("javaInode")) : 0));
  }
}
