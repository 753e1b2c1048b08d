package io.mycelium.audit.setting;

import java.util.Comparator;

/**
 * Identifies a live setting.
 *
 * @param key a key below {@code mycelium}, or a component, a colon and a key of that component
 * @param on {@code all}, {@code zone=ZONE} or {@code node=NAME}
 */
public record SettingId(String key, String on) implements Comparable<SettingId> {
  private static final String ON = " on ";

  /** Reads the result of {@link #toString}; a key has no space. */
  public static SettingId parse(String text) {
    int end = text.indexOf(ON);
    return new SettingId(text.substring(0, end), text.substring(end + ON.length()));
  }

  /** The key without the prefix that it has in a settings file. */
  public static String shortKey(String typed) {
    return typed.contains(":") ? typed : typed.replaceFirst("^mycelium\\.", "");
  }

  /** The component whose setting this is; empty for a setting of nodes. */
  public String component() {
    return key.substring(0, Math.max(0, key.indexOf(':')));
  }

  /** The key without its component. */
  public String name() {
    return key.substring(key.indexOf(':') + 1);
  }

  @Override
  public int compareTo(SettingId other) {
    return Comparator.comparing(SettingId::key).thenComparing(SettingId::on).compare(this, other);
  }

  @Override
  public String toString() {
    return key + ON + on;
  }
}
