package io.mycelium.fleet.api;

import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.util.StdConverter;
import java.util.Map;

/**
 * A record of the HTTP API. Its JSON has the components in their order, named in lower case with
 * hyphens, and without those that are null.
 */
@JsonSerialize(converter = ApiRecord.ToFields.class)
public interface ApiRecord {
  /** Lets Jackson write the same fields. */
  final class ToFields extends StdConverter<ApiRecord, Map<String, Object>> {
    @Override
    public Map<String, Object> convert(ApiRecord record) {
      return record.fields();
    }
  }

  /** The record's JSON fields as text, numbers, booleans, lists and maps. */
  default Map<String, Object> fields() {
    return Records.fields(this);
  }
}
