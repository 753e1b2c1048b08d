package io.mycelium.actors.event;

import io.mycelium.api.Version;

/**
 * The features that write data which older nodes can't read, each with the first version of the
 * program that can. The version gate holds a feature back until the fleet has that version.
 */
public enum Feature {
  BASICS("0.1.0", "a feature of the first version"),

  PROGRAMS("0.2.0", "a release with a program or an extension"),
  COMPONENT_API_0_1_1("0.2.0", "a release for the component API 0.1.1"),
  SCHEDULING_OPTIONS("0.2.0", "a task with scheduling options"),
  INPUT_FILES("0.2.0", "a task with input files"),
  STORED_OUTPUTS("0.2.0", "storing an output or a log"),
  ERASABLE_TASKS("0.2.0", "the setting tasks.erasable"),
  JOBS("0.2.0", "a job or a schedule"),
  SERVICES("0.2.0", "a service"),
  OFFLINE_RESIDENTS("0.2.0", "an offline resident"),
  BATCHED_UPDATES("0.2.0", "an update in batches"),
  WORKERS("0.2.0", "a worker"),
  LIVE_SETTINGS("0.2.0", "a live setting"),
  LIMITED_TOKENS("0.2.0", "a token with limits"),

  PACKED_BUNDLES("0.3.0", "a release with a manifest of version 3"),
  SANDBOXED_PROGRAMS("0.3.0", "a program that needs the sandbox"),
  STEPS("0.3.0", "a component that runs steps"),
  COMPONENT_API_0_1_2("0.3.0", "a release for the component API 0.1.2"),
  LONG_RELEASE_LOGS("0.3.0", "a release log beyond the quotas of 64 MiB"),
  RELEASE_SUMMARIES("0.3.0", "a summary of the release log"),
  REPLACED_RELEASES("0.3.0", "a release that replaces another"),
  FILE_LISTS("0.3.0", "a task with more than 1,000 input files"),
  FAILURE_CODES("0.3.0", "the code of a failure"),
  BATCHES("0.3.0", "a job with batches"),
  AFTER_JOB("0.3.0", "a task that waits for a job"),
  REUSE("0.3.0", "the reuse of a result"),
  ERASABLE_JOBS("0.3.0", "a job or a schedule under the setting tasks.erasable"),
  UPLOADING_JOBS("0.3.0", "a job whose files are being uploaded"),
  AUTOMATIC_JOB_WIDTH("0.3.0", "a job that follows the fleet"),
  CRON_DAY_AND_WEEKDAY("0.3.0", "a cron line whose day and weekday must both match"),
  HOST_NAMES("0.3.0", "a host name"),
  RESTARTS("0.3.0", "a restart of a service or a resident"),
  SERVICE_ROLLBACKS("0.3.0", "a rollback of a service"),
  FORGOTTEN_KEYS("0.3.0", "forgetting the deleted keys of a store"),
  WEBHOOKS("0.3.0", "a webhook"),
  SEALING("0.3.0", "sealing the event log"),
  KEY_REPLACEMENT("0.3.0", "the replacement of a key"),
  JOURNAL_MOVES("0.3.0", "moving the journal", Scope.MEMBERS),
  WORKER_DEPARTURES("0.3.0", "removing a worker without the root", Scope.MEMBERS),

  OPERATION_SPECS("0.4.0", "an operation with sources, memory, a scratch folder or outputs"),
  ADOPTION("0.4.0", "the adoption of a paused program"),
  USAGE("0.4.0", "the usage of an attempt"),
  COMPONENT_API_0_1_3("0.4.0", "a release for the component API 0.1.3"),
  SHARED_LEASES("0.4.0", "a lease that items share"),
  HEARTBEATS("0.4.0", "a heartbeat"),
  HUGE_FILES("0.4.0", "a file of more than 10 GiB"),
  OUTAGE_NOTICES("0.4.0", "the notice of an outage", Scope.ALL_NODES_REVERSIBLY),
  ANNOUNCED_STANDING("0.4.0", "the announcement of a worker's standing", Scope.MEMBERS),

  COMPONENT_API_0_1_4("0.5.0", "a release for the component API 0.1.4"),
  BASELINES("0.5.0", "keeping the releases and settings of a job or a run"),
  IMAGE_VOLUMES("0.5.0", "a program whose image has volumes"),
  ALLOWED_KILLS("0.5.0", "a task that allows killed processes"),
  ;

  /** Which nodes need the version, and whether a use keeps older programs out afterwards. */
  public enum Scope {
    /** Every node needs it, and older programs are refused after the first use. */
    ALL_NODES,
    /** The same for members only, because workers never read the data. */
    MEMBERS,
    /** Every node needs it, but older programs skip the data, so a downgrade stays possible. */
    ALL_NODES_REVERSIBLY
  }

  private final String since;
  private final String subject;
  private final Scope scope;

  Feature(String since, String subject) {
    this(since, subject, Scope.ALL_NODES);
  }

  Feature(String since, String subject, Scope scope) {
    this.since = since;
    this.subject = subject;
    this.scope = scope;
  }

  /** The first version of the program that has the feature. */
  public Version since() {
    return Version.parse(since);
  }

  /** The feature as the subject of a refusal. */
  public String subject() {
    return subject;
  }

  public Scope scope() {
    return scope;
  }
}
