package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.runtime.Adoptable;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.health.Health;
import io.mycelium.runtime.mask.ReadSecrets;
import java.util.Optional;

/**
 * Passes the runtime's updates of an attempt on to the listener of its slot, without secrets.
 *
 * @param isProgram whether the attempt has masked its log already
 */
record InvocationRelay(SlotTasks.Listener listener, ReadSecrets secrets, boolean isProgram)
    implements AttemptSpec.Listener {
  @Override
  public void progress(double fraction, String message) {
    listener.progress(fraction, secrets.masked(message));
  }

  @Override
  public void status(String json) {
    listener.status(secrets.maskedJson(json));
  }

  @Override
  public void log(String line) {
    listener.log(isProgram ? line : secrets.masked(line));
  }

  void health(Health health) {
    listener.health(new Health(health.port(), health.healthy(), secrets.masked(health.problem())));
  }

  @Override
  public void used(AttemptUsage usage) {
    listener.used(usage);
  }

  @Override
  public void had(HiddenInput hiddenInput) {
    listener.had(hiddenInput);
  }

  @Override
  public void outOfRoom() {
    listener.outOfRoom();
  }

  @Override
  public Optional<Adoptable> adoptable() {
    return listener.adoptable();
  }

  @Override
  public boolean isBatched() {
    return listener.isBatched();
  }

  @Override
  public Optional<AttemptSpec.Next> next(TaskOutcome outcome) {
    return listener.next(outcome);
  }
}
