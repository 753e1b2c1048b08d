package io.mycelium.audit.replay;

import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.MemorySize;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A question about the past. A name may be cut to a unique prefix. */
public sealed interface AuditQuery {
  /** The kinds whose past states are in the event log. */
  List<ResourceKind> KINDS =
      List.of(
          ResourceKind.NODES, ResourceKind.INSTANCES, ResourceKind.TASKS, ResourceKind.RELEASES);

  /** The latest time that the question is about. */
  default Instant time() {
    return this instanceof Diff diff ? diff.to() : Instant.MAX;
  }

  /**
   * The state at a time.
   *
   * @param name one resource of the only kind; empty for all
   * @param open whether to list only open tasks, loaded instances and nodes that are not lost
   */
  record At(Instant time, List<ResourceKind> kinds, String name, boolean open)
      implements AuditQuery {
    /** All resources of these kinds, or the named one. */
    public At(Instant time, List<ResourceKind> kinds, String name) {
      this(time, kinds, name, false);
    }

    /** Refuses a name without a kind. */
    public At {
      kinds = List.copyOf(kinds);
      if (!name.isEmpty() && kinds.size() != 1) {
        throw new IllegalArgumentException("the name '%s' needs a kind".formatted(name));
      }
    }
  }

  /** The changes after {@code from}, up to {@code to}. */
  record Diff(Instant from, Instant to) implements AuditQuery {
    /** Refuses times in the wrong order. */
    public Diff {
      if (from.isAfter(to)) {
        throw new IllegalArgumentException(
            "%s is after %s; give the earlier time first".formatted(from, to));
      }
    }
  }

  /** The causes of a task's state at a time; with {@code all}, also its lineage. */
  record WhyTask(TaskId task, Instant time, boolean all) implements AuditQuery {}

  /**
   * The origin of the file whose SHA-256 begins with these digits, as known at a time; with {@code
   * all}, also its lineage.
   */
  record WhyFile(String digest, Instant time, boolean all) implements AuditQuery {
    /** A digest or its beginning. */
    public static final Pattern DIGITS = Pattern.compile("[0-9a-f]{8,64}");

    /** Refuses other text. */
    public WhyFile {
      if (!DIGITS.matcher(digest).matches()) {
        throw new IllegalArgumentException(
            "'%s' is not a digest; give 8 to 64 lower-case hexadecimal digits".formatted(digest));
      }
    }
  }

  /**
   * The history of one result, as far as the asker may read it. The answer is not signed.
   *
   * @param name a file's whole digest, or a task's whole id
   * @param beyondUploads whether the history goes on at a task that made the content of an upload
   */
  record Attest(
      boolean isFile, String name, boolean arguments, boolean beyondUploads, Principal asker)
      implements AuditQuery {
    /** Refuses a malformed name, and the digest of an empty file. */
    public Attest {
      if (!isFile) {
        var _ = new TaskId(name);
      } else if (!name.matches("[0-9a-f]{64}")) {
        throw new IllegalArgumentException(
            "'%s' is not a whole digest; give 64 lower-case hexadecimal digits".formatted(name));
      } else if (name.equals(Digest.of(new byte[0]).hex())) {
        throw new IllegalArgumentException(
            "the file is empty, and all empty files are equal; use 'mycelium audit attest task ID'");
      }
    }
  }

  /** The libraries in the SBOMs of all releases. */
  record Libraries() implements AuditQuery {}

  /** The nodes that had the libraries with exactly these package URLs, up to a time. */
  record Exposure(List<String> purls, Instant time) implements AuditQuery {}

  /** The changes of a live setting up to a time. */
  record WhySetting(String key, Instant time) implements AuditQuery {}

  /** The causes of a node's role at a time. */
  record WhyNode(String node, Instant time) implements AuditQuery {}

  /** The causes of an instance's state at a time. */
  record WhyInstance(String node, ComponentId component, Instant time, @Nullable Version version)
      implements AuditQuery {
    /** For the loaded versions, or else the last one. */
    public WhyInstance(String node, ComponentId component, Instant time) {
      this(node, component, time, null);
    }
  }

  /** The causes of the state of a resource whose kind is in {@link Trails}, up to a time. */
  record WhyResource(ResourceKind kind, String name, Instant time) implements AuditQuery {
    /** Refuses a malformed name. */
    public WhyResource {
      name = Trails.of(kind).orElseThrow().name(name);
    }

    /** The trail of its kind. */
    public Trail trail() {
      return Trails.of(kind).orElseThrow();
    }
  }

  /**
   * The use up to a time, replayed under other limits. A limit that is null stays as recorded.
   *
   * @param retention how long an unused bundle stays on a node's disk
   * @param memoryBytes the hard limit for all components of a node
   * @param idleGrace how long a slot without leases stays loaded
   */
  record WhatIf(
      @Nullable Duration retention,
      @Nullable Long memoryBytes,
      @Nullable Duration idleGrace,
      Instant time)
      implements AuditQuery {
    /** Reads limits as people type them; an empty one stays as recorded. */
    public static WhatIf parse(String retention, String memory, String idleGrace, Instant time) {
      return new WhatIf(
          retention.isEmpty() ? null : Times.duration(retention),
          memory.isEmpty() ? null : bytes(memory),
          idleGrace.isEmpty() ? null : Times.duration(idleGrace),
          time);
    }

    private static long bytes(String text) {
      String refusal =
          "'%s' is not a memory limit of at least %d bytes, such as 256MiB"
              .formatted(text, MemorySettings.MIN_QUOTA);
      long bytes;
      try {
        bytes = MemorySize.parse(text);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(refusal, e);
      }
      if (bytes < MemorySettings.MIN_QUOTA) {
        throw new IllegalArgumentException(refusal);
      }
      return bytes;
    }
  }

  /** The kind with this name, or all kinds for an empty one. */
  static List<ResourceKind> kinds(String name) {
    if (name.isEmpty()) {
      return KINDS;
    }
    return ResourceKind.named(name)
        .filter(KINDS::contains)
        .map(List::of)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "kind '%s' is none of nodes, instances, tasks, releases".formatted(name)));
  }
}
