package io.mycelium.actors.event;

import io.mycelium.api.Version;

/**
 * The features that write data which older nodes can't read, each with the first version of the
 * program that can. The version gate holds a feature back until the fleet has that version. A
 * constant is deleted, with its checks, once the previous minor version has the feature.
 */
public enum Feature {
  COMPONENT_API_0_1_4("0.5.0", "a release for the component API 0.1.4"),
  BASELINES("0.5.0", "keeping the releases and settings of a job or a run"),
  RELEASES_OF_THE_ROOT(
      "0.5.0",
      "a release that the root key has signed, or a rotation that ends its right to publish"),
  IMAGE_VOLUMES("0.5.0", "a program whose image has volumes"),
  ALLOWED_KILLS("0.5.0", "a task that allows killed processes"),
  ITEM_GROUPS("0.5.0", "a batch size of 1"),
  RETRIED_ITEMS("0.5.0", "counting the retry of an item for its job"),
  TASK_MEMORY("0.5.0", "a task with its own memory"),
  UNSIGNED_COMMANDS("0.5.0", "a program that runs unsigned commands"),
  ;

  private final String since;
  private final String subject;

  Feature(String since, String subject) {
    this.since = since;
    this.subject = subject;
  }

  /** The first version of the program that has the feature. */
  public Version since() {
    return Version.parse(since);
  }

  /** The feature as the subject of a refusal. */
  public String subject() {
    return subject;
  }
}
