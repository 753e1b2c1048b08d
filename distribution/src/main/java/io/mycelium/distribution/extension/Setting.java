package io.mycelium.distribution.extension;

/** A setting that a component reads. Live values are checked against it. */
public record Setting(String key, Type type) {
  /** The type as which the component reads the value. */
  public enum Type {
    /** As text. */
    TEXT,
    /** As a whole number. */
    NUMBER,
    /** As a decimal number. */
    DECIMAL,
    /** As true or false. */
    FLAG,
    /** As a time. */
    DURATION,
    /** The value must not change while the node runs. */
    FIXED
  }

  static Setting read(JsonFields in) {
    return new Setting(in.text("key"), in.choice("type", Type.TEXT));
  }
}
