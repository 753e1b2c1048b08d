package io.mycelium.fleet.client;

import io.mycelium.fleet.operator.UndecidedException;
import java.time.Duration;

/** The pause of a command that repeats a request, because the API has no event to wait for. */
public final class Polling {
  private Polling() {}

  /** Returns after this time; an interrupt ends the command. */
  public static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UndecidedException("the command was interrupted while it waited; repeat it");
    }
  }
}
