package io.mycelium.testbed.support;

import io.mycelium.testbed.Fleet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A service that needs no web server, for tests that only look at it. */
public final class IdleService {
  public static final String COMPONENT = "sleeper";

  private IdleService() {}

  /** Publishes a program whose operation {@code serve} is healthy at once. */
  public static void publish(Fleet fleet) throws IOException {
    Path folder = Files.createDirectories(fleet.work().resolve(COMPONENT));
    Files.writeString(
        folder.resolve("component.yaml"),
        """
        component: sleeper
        memory: 16 MiB
        operations:
          serve: {command: [sleep, 1d], health: {command: [test, $PORT, -gt, 0]}}
        """);
    fleet.verbs().done("publish", folder.toString());
  }
}
