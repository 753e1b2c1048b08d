package io.mycelium.actors.agent.slot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.agent.runner.SlotTasks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** The end of one attempt, for a test to wait for. */
final class Ending implements SlotTasks.Listener {
  final CompletableFuture<String> end = new CompletableFuture<>();
  final List<String> texts = new CopyOnWriteArrayList<>();

  @Override
  public void progress(double fraction, String message) {
    texts.add(message);
  }

  @Override
  public void status(String json) {
    texts.add(json);
  }

  @Override
  public void log(String line) {
    texts.add(line);
  }

  @Override
  public void succeeded(byte[] result) {
    end.complete("succeeded: " + new String(result, UTF_8));
  }

  @Override
  public void failed(String reason) {
    end.complete("failed: " + reason);
  }

  @Override
  public void cancelled() {
    end.complete("cancelled");
  }
}
