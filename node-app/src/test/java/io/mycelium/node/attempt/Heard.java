package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.runtime.HiddenInput;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

final class Heard implements SlotTasks.Listener {
  final CompletableFuture<String> end = new CompletableFuture<>();
  final List<AttemptFiles> stored = new CopyOnWriteArrayList<>();
  final List<HiddenInput> hiddenInputs = new CopyOnWriteArrayList<>();
  volatile String message = "";
  volatile boolean outOfRoom;
  volatile byte[] result = new byte[0];

  @Override
  public void had(HiddenInput hiddenInput) {
    hiddenInputs.add(hiddenInput);
  }

  @Override
  public void outOfRoom() {
    outOfRoom = true;
  }

  @Override
  public void progress(double fraction, String text) {
    message = text;
  }

  @Override
  public void log(String line) {}

  @Override
  public void stored(AttemptFiles left) {
    stored.add(left);
  }

  @Override
  public void succeeded(byte[] result) {
    this.result = result;
    end.complete("succeeded");
  }

  @Override
  public void failed(String reason) {
    end.complete(reason);
  }

  @Override
  public void cancelled() {
    end.complete("cancelled");
  }
}
