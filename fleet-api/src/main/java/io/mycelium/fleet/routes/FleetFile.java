package io.mycelium.fleet.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.TaskSubmission;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A fleet's work and settings, as {@code apply} reads them and {@code export} writes them. */
@Field(closed = true)
public record FleetFile(
    @Field(max = FleetFileApi.MAX_SERVICES) Map<String, ServiceEntry> services,
    @Field(max = FleetFileApi.MAX_RESIDENTS) Map<String, ResidentEntry> residents,
    @Field(max = FleetFileApi.MAX_SCHEDULES) Map<String, ScheduleEntry> schedules,
    @Field("By component") Map<String, UpdatePolicyEntry> updatePolicies,
    @Field(
            max = FleetFileApi.MAX_SETTINGS,
            value = "By all, zone=ZONE or node=NODE, then by KEY or COMPONENT:KEY")
        Map<String, Map<String, String>> settings,
    @Field(name = "notify", max = FleetFileApi.MAX_WEBHOOKS, value = "The webhooks")
        @Nullable Map<String, WebhookEntry> webhooks)
    implements ApiRecord {
  static final String INPUT = "A string is passed as it is, any other value as JSON";
  static final String OPTIONS = "The options of its tasks; each is a string or a list of strings";
  static final String ON = "all, sclerotia, zone=ZONE or node=NODE,...";

  /** Leaves out an empty section of webhooks. */
  public FleetFile {
    webhooks = webhooks == null || webhooks.isEmpty() ? null : webhooks;
  }

  /** The same file with these webhooks. */
  public FleetFile withWebhooks(Map<String, WebhookEntry> others) {
    return new FleetFile(services, residents, schedules, updatePolicies, settings, others);
  }

  /** The fields of the entries that start tasks. */
  public interface TaskFields {
    /** The component of the tasks. */
    String component();

    /** The operation of the tasks. */
    String operation();

    /** The range of acceptable versions. */
    String versions();

    /** The input as a text or as JSON. */
    @Nullable JsonNode input();

    /** The input as bytes instead. */
    byte @Nullable [] inputBase64();

    /** The options of the tasks. */
    Map<String, JsonNode> options();
  }

  /** A service. */
  @Field(closed = true)
  public record ServiceEntry(
      @Field(required = true) String component,
      @Field(required = true) String operation,
      @Field(orElse = "\"*\"") String versions,
      @Field(INPUT) @Nullable JsonNode input,
      byte @Nullable [] inputBase64,
      @Field(OPTIONS) Map<String, JsonNode> options,
      @Field(orElse = "\"all\"", value = ON) String on,
      @Field(orElse = "\"1\"", value = "A number, or a range such as 0..3") String replicas,
      @Field(required = true, min = 1, max = 65_535) int port,
      @Field(orElse = "" + ServicesApi.DEFAULT_CONNECTIONS) int connections,
      @Field(orElse = "\"" + ServicesApi.DEFAULT_IDLE + "\"") String idle,
      @Field(orElse = "\"" + ServicesApi.DEFAULT_DRAIN_TIMEOUT + "\"") String drainTimeout,
      @Field(omitEmpty = true, value = ServicesApi.HOSTS) List<String> hosts)
      implements ApiRecord, TaskFields {

    /** The rule of a request, whose fields have other names and defaults. */
    public static ServiceEntry of(ServicesApi.ServiceBody body) {
      TaskSubmission task = body.task();
      return new ServiceEntry(
          body.component(),
          body.operation(),
          body.versions(),
          null,
          task.input(),
          TasksApi.TaskBody.texts(task.options()),
          body.on(),
          body.replicas(),
          body.port(),
          body.connections(),
          body.idle(),
          body.drainTimeout(),
          body.hosts());
    }
  }

  /** A resident. */
  @Field(closed = true)
  public record ResidentEntry(
      @Field(required = true) String component,
      @Field(required = true) String operation,
      @Field(orElse = "\"*\"") String versions,
      @Field(INPUT) @Nullable JsonNode input,
      byte @Nullable [] inputBase64,
      @Field(OPTIONS) Map<String, JsonNode> options,
      @Field(required = true, value = ON) String on,
      @Field(orElse = "1", value = "How many nodes an update replaces at once") int batch)
      implements ApiRecord, TaskFields {
    /** The rule of a request, whose fields have other names and defaults. */
    public static ResidentEntry of(TasksApi.ResidentBody body) {
      TaskSubmission task = body.task();
      return new ResidentEntry(
          body.component(),
          body.operation(),
          body.versions(),
          null,
          task.input(),
          TasksApi.TaskBody.texts(task.options()),
          body.on(),
          Objects.requireNonNullElse(body.batch(), 1));
    }
  }

  /** A schedule. */
  @Field(closed = true)
  public record ScheduleEntry(
      @Field(required = true) String component,
      @Field(required = true) String operation,
      @Field(orElse = "\"*\"") String versions,
      @Field(INPUT) @Nullable JsonNode input,
      byte @Nullable [] inputBase64,
      @Field(OPTIONS) Map<String, JsonNode> options,
      @Field(required = true, value = "Minute, hour, day, month and weekday") String cron,
      @Field(orElse = "\"UTC\"") String timeZone,
      @Field(orElse = "\"skip\"", oneOf = "skip queue allow") String overlap,
      @Field(orElse = "\"once\"", oneOf = "skip once") String missed,
      @Field("Without it, the schedule stays paused or active") @Nullable Boolean paused,
      @Field("Stored input files of every task") List<NamedFile> files,
      @Field("The digests of stored pages of items, which make each run a job") List<String> pages,
      @Field(value = JobsApi.PARALLEL, min = 1, max = JobsApi.MAX_PARALLEL) int parallel,
      @Field(name = "notify", value = NotifyApi.OF_RUNS) @Nullable String webhook)
      implements ApiRecord, TaskFields {
    /** Null for none, also if the field was missing and so is read as empty. */
    @Override
    public @Nullable String webhook() {
      return "".equals(webhook) ? null : webhook;
    }
  }

  /** A webhook. */
  @Field(closed = true)
  public record WebhookEntry(
      @Field("A secret, which is never exported; without it, the webhook keeps its URL") String url,
      @Field("Instead of url: the environment variable from which the command line reads it")
          String urlEnv,
      @Field(orElse = "\"json\"", oneOf = NotifyApi.FORMATS) String format,
      @Field(orElse = "true", value = NotifyApi.PROBLEMS) boolean problems,
      @Field(NotifyApi.HEARTBEAT) @Nullable String heartbeat)
      implements ApiRecord {
    /** Treats an empty heartbeat as none, since a missing field is read as empty. */
    public WebhookEntry {
      heartbeat = "".equals(heartbeat) ? null : heartbeat;
    }

    @Override
    public String toString() {
      return "WebhookEntry[format=%s, problems=%s]".formatted(format, problems);
    }
  }

  /** A component's update policy. */
  @Field(closed = true)
  public record UpdatePolicyEntry(
      @Field(required = true, oneOf = "manual patch minor always") String policy,
      @Field("Such as Mon-Fri 22:00-04:00 Europe/Berlin") List<String> windows,
      @Field("The version to count from; used only if the component has no policy yet") String from)
      implements ApiRecord {}
}
