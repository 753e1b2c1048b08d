package io.mycelium.audit.setting;

import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.api.ComponentId;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayList;
import java.util.List;

/** Reads from the journal when secrets were set, removed or encrypted again. Calls block. */
public record SecretWrites(JournalReader journal) {
  private static final String ENTITY = KeyValueActor.KEY.name() + "|core:secrets";

  /** One write to the secret {@code COMPONENT/NAME}. */
  public record Write(String secret, long timeMs) {}

  /** The writes to the secrets of a component, oldest first. */
  public List<Write> of(ComponentId component) {
    List<Write> writes = new ArrayList<>();
    journal.forEach(
        ENTITY,
        1,
        row -> {
          String key =
              switch (KeyValueActor.EVENTS.decode(row.envelope().payload())) {
                case KeyValueEvent.Put put -> put.key();
                case KeyValueEvent.Deleted deleted -> deleted.key();
                case KeyValueEvent.Forgotten _,
                    KeyValueEvent.WriterSeen _,
                    KeyValueEvent.StaleRefused _ ->
                    "";
              };
          if (key.startsWith(component + "/")) {
            writes.add(new Write(key, row.envelope().time().wallMs()));
          }
        });
    return writes;
  }
}
