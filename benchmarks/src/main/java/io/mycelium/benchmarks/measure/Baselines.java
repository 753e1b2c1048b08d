package io.mycelium.benchmarks.measure;

import java.io.PrintWriter;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Finds the third-party baselines. They are not part of the installation: the launcher adds them to
 * a bench's class path when they are built. Without them their rows are left out, rather than
 * wrong.
 */
public final class Baselines {
  private Baselines() {}

  /** All baselines of a kind, in the order of the class path. */
  public static <R> List<R> of(Class<R> kind, PrintWriter progress) {
    List<R> found =
        ServiceLoader.load(kind).stream().map(ServiceLoader.Provider::get).map(kind::cast).toList();
    if (found.isEmpty()) {
      progress.println(
          "no baselines on the class path, so their rows are missing: build the module 'benchmarks'");
      progress.flush();
    }
    return found;
  }
}
