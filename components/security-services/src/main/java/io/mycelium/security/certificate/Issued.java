package io.mycelium.security.certificate;

import io.mycelium.support.Fields;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The audit record of a certificate.
 *
 * @param serial in lower-case hexadecimal digits
 * @param key the SHA-256 of its public key
 * @param authority the serial of its issuer
 * @param principal who asked for it
 */
record Issued(
    String serial, String name, Instant expires, String key, String authority, String principal) {

  static final String TYPE = "certificate.issued";

  static Issued of(Fields fields) {
    return new Issued(
        fields.text("serial"),
        fields.text("workload"),
        Instant.parse(fields.text("expires")),
        fields.text("key"),
        fields.text("authority"),
        fields.text("principal"));
  }

  Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("serial", serial);
    fields.put("workload", name);
    fields.put("expires", expires.toString());
    fields.put("key", key);
    fields.put("authority", authority);
    fields.put("principal", principal);
    return fields;
  }
}
