package io.mycelium.testbed;

import java.nio.file.Path;

/** Lets the tests of other packages read the {@link WardenFile} of a fleet directory. */
public final class Wardens {
  private Wardens() {}

  /** A node as its warden lists it. */
  public record Node(String name, boolean isReady, long pid, String id, int httpPort) {}

  public static long pid(Path data) {
    return WardenFile.read(data).pid();
  }

  public static Node firstNode(Path data) {
    return of(WardenFile.read(data).nodes().getFirst());
  }

  public static Node node(Path data, String name) {
    return of(WardenFile.read(data).node(name));
  }

  private static Node of(WardenFile.Entry entry) {
    return new Node(entry.name(), entry.isReady(), entry.pid(), entry.id(), entry.httpPort());
  }
}
