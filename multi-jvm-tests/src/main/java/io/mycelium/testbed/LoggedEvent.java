package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * One event of the log, decoded without the program's event classes.
 *
 * @param ordering its position in the whole log
 * @param entity the id of its entity, for example {@code Task|t-1}
 * @param number its sequence number within the entity
 * @param type for example {@code task.placed}
 * @param fields its payload
 */
public record LoggedEvent(long ordering, String entity, long number, String type, JsonNode fields) {
  /** The value of a numeric field. */
  public long number(String field) {
    return fields.path(field).asLong();
  }

  /** The value of a text field. */
  public String text(String field) {
    return fields.path(field).asText();
  }
}
