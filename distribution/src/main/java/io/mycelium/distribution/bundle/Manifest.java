package io.mycelium.distribution.bundle;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.KeyId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The document that a publisher signs: the author's declaration, the publisher's key id, and the
 * layout of the content.
 *
 * @param declaration the author's declaration
 * @param publisher the key that signs
 * @param layout entries, chunks and root of the content
 */
public record Manifest(Declaration declaration, KeyId publisher, Layout layout) {
  /** Refuses a program that does not match the isolation, the operations or the entries. */
  public Manifest {
    if ((layout.cutting() == Cutting.EACH_ENTRY) != (declaration.extras().unpacked() != null)) {
      throw Extras.malformed(
          "a manifest states an unpacked size if and only if it is of version 3");
    }
    Program program = declaration.extras().program();
    if ((program != null) != (declaration.isolation() == Isolation.PROGRAM)) {
      throw Extras.malformed(
          "the isolation 'program' is for folders with a component.yaml, which can have no other");
    }
    if (program != null) {
      if (!program.operations().keySet().equals(declaration.operations().keySet())) {
        throw Extras.malformed("a program must have one command for each of its operations");
      }
      if (program.sandbox().image() != null
          && !(program.packed()
              && program.operations().isEmpty()
              && declaration.dependencies().size() == 1)) {
        throw Extras.malformed("an image has an unpacked size, no operations and one dependency");
      }
      // Refuses a version that is too long together with its platform.
      var _ = declaration.bundleVersion();
      program.checkAgainst(layout.entries().stream().map(Entry::path).collect(Collectors.toSet()));
    }
  }

  /** How its files are run; present if and only if the isolation is {@link Isolation#PROGRAM}. */
  public Optional<Program> program() {
    return Optional.ofNullable(declaration.extras().program());
  }

  /** Present if the release is an image or a conda environment. */
  public Optional<Image> image() {
    return program().map(program -> program.sandbox().image());
  }

  /** The most disk space that the unpacked tree of an image takes; 0 for other releases. */
  public long treeBytes() {
    Unpacked size = declaration.extras().unpacked();
    return size == null || image().isEmpty() ? 0 : size.diskBytes();
  }

  /** Whether it is or has an image, or asks for folders or devices of its node. */
  public boolean needsSandbox() {
    return program().filter(is -> !dependencies().isEmpty() || is.needsSandbox()).isPresent();
  }

  /** The volumes of its image that a resident keeps. */
  public List<String> volumes() {
    return program().map(program -> program.sandbox().volumes()).orElse(List.of());
  }

  /** Turns a folder with the verified entries of a program into its tree; leaves others alone. */
  public void restoreIn(Path folder, long keepFreeBytes) throws IOException {
    Program program = declaration.extras().program();
    Unpacked size = declaration.extras().unpacked();
    if (program != null && size != null) {
      PackReader.unpack(entries(), size, folder, keepFreeBytes);
    } else if (program != null) {
      program.restoreIn(folder);
    }
  }

  /** The bytes that {@link #restoreIn} writes beside the bundle's own. */
  public long unpackedCopyBytes() {
    return program().isPresent() && declaration.extras().unpacked() != null
        ? PackReader.packBytes(entries())
        : 0;
  }

  /** The memory that a loaded slot takes; none for a program, whose memory is its attempts'. */
  public long slotMemoryBytes() {
    return program().isPresent() ? 0 : memoryBytes();
  }

  /** The name of the component. */
  public ComponentId component() {
    return declaration.component();
  }

  /** The version of this release. */
  public Version version() {
    return declaration.version();
  }

  /** The class that implements the component. */
  public String mainClass() {
    return declaration.mainClass();
  }

  /** The Java module that holds the main class. */
  public String moduleName() {
    return declaration.moduleName();
  }

  /** The files, sorted by path. */
  public List<Entry> entries() {
    return layout.entries();
  }

  /** The chunk size, which no chunk exceeds. */
  public int chunkBytes() {
    return layout.chunkBytes();
  }

  /** The slices of the content, in order. */
  public List<Chunk> chunks() {
    return layout.chunks();
  }

  /** The Merkle root that identifies the content. */
  public Digest root() {
    return layout.root();
  }

  /** The length of the content. */
  public long contentBytes() {
    return layout.contentBytes();
  }

  /** The versions of the component API that it runs on. */
  public VersionRange api() {
    return declaration.api();
  }

  /** The platform that it runs on. */
  public String platform() {
    return declaration.platform();
  }

  /** The components that must be loaded first. */
  public List<Dependency> dependencies() {
    return declaration.dependencies();
  }

  /** The services that it offers. */
  public List<Service> provides() {
    return declaration.provides();
  }

  /** The services that it needs. */
  public List<Service> requires() {
    return declaration.requires();
  }

  /** How long its files stay after the last use. */
  public Duration retention() {
    return declaration.retention();
  }

  /** The memory that one instance is expected to use; 0 for unspecified. */
  public long memoryBytes() {
    return declaration.memoryBytes();
  }

  /** Whether nodes give it only to nodes that an operator has entitled. */
  public boolean restricted() {
    return declaration.restricted();
  }

  /** The minimum isolation tier. */
  public Isolation isolation() {
    return declaration.isolation();
  }

  /** The operations that tasks can ask for, each with its description. */
  public Map<String, String> operations() {
    return declaration.operations();
  }

  /** The offset of a chunk in the content. */
  public long offsetOf(int chunkIndex) {
    return chunks().stream().limit(chunkIndex).mapToLong(Chunk::lengthBytes).sum();
  }

  /** Whether its tasks are runs, which start steps with the rights of their submitters. */
  public boolean runsSteps() {
    return declaration().extras().permissions().contains(Extras.RUN_STEPS);
  }
}
