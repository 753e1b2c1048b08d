package io.mycelium.node;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Timer;
import java.util.TimerTask;

/**
 * A Java agent that saves JaCoCo's counts every second, in one file for each JVM. JaCoCo itself
 * saves only at an orderly exit, but nodes halt and tests kill them. {@code scripts/coverage}
 * compiles this file before the build, so it uses only the JDK.
 */
public final class CoverageSaver extends TimerTask {
  private static final long PERIOD_MS = 1_000;

  private final Object jacoco;
  private final Method counts;
  private final Path draft;

  private CoverageSaver(Path folder) throws ReflectiveOperationException {
    Method getAgent = Class.forName("org.jacoco.agent.rt.RT").getMethod("getAgent");
    jacoco = getAgent.invoke(null);
    counts = getAgent.getReturnType().getMethod("getExecutionData", boolean.class);
    // Processes in different namespaces can have the same id.
    draft = folder.resolve(ProcessHandle.current().pid() + "-" + System.nanoTime());
  }

  /** Starts to save into this folder, unless the JVM runs as a user who can't write there. */
  public static void premain(String folder) throws ReflectiveOperationException {
    if (Files.isWritable(Path.of(folder))) {
      CoverageSaver saver = new CoverageSaver(Path.of(folder));
      new Timer("coverage", true).schedule(saver, PERIOD_MS, PERIOD_MS);
      Runtime.getRuntime().addShutdownHook(new Thread(saver));
    }
  }

  @Override
  public synchronized void run() {
    try {
      Files.write(draft, (byte[]) counts.invoke(jacoco, false));
      Files.move(draft, Path.of(draft + ".exec"), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException | ReflectiveOperationException e) {
      throw new IllegalStateException("can't save the coverage to " + draft, e);
    }
  }
}
