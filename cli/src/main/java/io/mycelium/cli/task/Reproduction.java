package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.MemorySize;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The work of an ended task of a program.
 *
 * @param images the image and the conda environment that the program depends on
 * @param input the task's standard input, which holds its arguments
 */
record Reproduction(Task task, Manifest manifest, List<Image> images, byte[] input) {
  /** The release as NAME@VERSION. */
  String release() {
    return manifest.component() + "@" + manifest.version();
  }

  Program program() {
    return manifest.program().orElseThrow();
  }

  String operationName() {
    return task.facts(TaskStatusFacts.Details.class).operation();
  }

  Program.Operation operation() {
    return Optional.ofNullable(program().operations().get(operationName()))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "%s has no operation '%s', so the task has run no command; it has: %s"
                        .formatted(
                            release(),
                            operationName(),
                            String.join(", ", program().operations().keySet()))));
  }

  /** The memory of an attempt; 0 for the node's default. */
  long declaredMemoryBytes() {
    JsonNode asked = task.json().path("facts").path("memory");
    if (asked.isTextual()) {
      return MemorySize.parse(asked.asText());
    }
    long own = operation().spec().memoryBytes();
    return own == 0 ? manifest.memoryBytes() : own;
  }

  boolean has(boolean conda) {
    return images.stream().anyMatch(image -> image.conda() == conda);
  }

  /** One sentence for each thing in which a run on this machine differs from one on a node. */
  List<String> differences() {
    SandboxSpec sandbox = program().sandbox();
    List<String> lines = new ArrayList<>();
    if (!manifest.declaration().runsOn(Platform.HERE)) {
      lines.add(
          "Platform: the release is for %s, and this machine is %s."
              .formatted(manifest.platform(), Platform.HERE));
    }
    for (Image image : images) {
      lines.add(
          image.conda()
              ? "Conda: the node has %s at %s. Activate one made from the same lock, and the script uses your $CONDA_PREFIX."
                  .formatted(image, Image.CONDA_PREFIX)
              : "Image: the node runs the command in %s, with its programs, ENV and user. Here it gets your machine's programs."
                  .formatted(image));
    }
    if (images.isEmpty()) {
      lines.add("Programs: interpreters, tools and libraries are those of this machine.");
    }
    String workdir = sandbox.workdirs().get(operationName());
    if (workdir != null) {
      lines.add("Working folder: component/ instead of %s in the image.".formatted(workdir));
    }
    lines.add(
        "Sandbox: none. The program has your rights, files and network, and finds nothing at /mycelium. Without bubblewrap, it can change its own files.");
    lines.add(
        "Settings: none. Export each $MYCELIUM_SETTING_KEY that the command names, and add others to the script.");
    lines.add("Secrets and state: secrets/ and state/ are empty. Put in what the program needs.");
    if (!sandbox.folders().isEmpty()) {
      lines.add(
          "Folders of the node are missing: %s.".formatted(String.join(", ", sandbox.folders())));
    }
    if (!sandbox.devices().isEmpty()) {
      lines.add(
          "Devices of the node are missing: %s.".formatted(String.join(", ", sandbox.devices())));
    }
    lines.add(
        "Limits: none on memory, processes, disk space or time. The node allowed %s of memory."
            .formatted(
                declaredMemoryBytes() == 0
                    ? "its default amount"
                    : Math.ceilDiv(declaredMemoryBytes(), 1 << 20) + " MiB"));
    return lines;
  }
}
