package io.mycelium.fleet.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskContext;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that change services, and list their replicas. */
public final class ServicesApi {
  /** The open connections for each replica, unless the service names a number. */
  public static final int DEFAULT_CONNECTIONS = 100;

  /** The time after which unneeded replicas stop, unless the service names one. */
  public static final String DEFAULT_IDLE = "5m";

  /** The time that connections get to end, unless the service names one. */
  public static final String DEFAULT_DRAIN_TIMEOUT = "30s";

  static final String HOSTS =
      "The names by which a reverse proxy routes to it; each has one service";

  private static final Group API = new Group("services");

  public static final Operation<ServiceBody, Resource> ADD_SERVICE =
      API.order(
              "/v1/services",
              "addService",
              ServiceFacts.class,
              "Adds a service; repeating the same rule is idempotent")
          .takes(Body.json(ServiceBody.class), TasksApi.MAX_TASK_BYTES)
          .with(Detail.IDEMPOTENT, new Detail.Adds(ResourceKind.SERVICES));

  public static final Operation<Void, Resource> REMOVE_SERVICE =
      API.order(
          "/v1/services/{service}/remove",
          "removeService",
          ServiceFacts.class,
          "Closes a service's port, and removes the service when its replicas have ended");

  public static final Operation<Void, Resource> RESTART_SERVICE =
      API.order(
          "/v1/services/{service}/restart",
          "restartService",
          ServiceFacts.class,
          "Begins to replace all replicas, each after its successor is healthy");

  public static final Operation<Void, Resource> ROLL_BACK_SERVICE =
      API.order(
              "/v1/services/{service}/rollback",
              "rollBackService",
              ServiceFacts.class,
              "Begins to return to the version and task that the service ran before")
          .with(Detail.query("to", String.class, "A version that it has run; by default the last"));

  public static final Operation<Void, Resource> UPDATE_SERVICE =
      API.order(
          "/v1/services/{service}/update",
          "updateService",
          ServiceFacts.class,
          "Ends a rollback, and begins to run what the service's rule asks for");

  public static final Operation<Void, ListPage> LIST_REPLICAS =
      API.get(
              "/v1/services/{service}/replicas",
              "listReplicas",
              Body.list(ListedReplicaFacts.class),
              "The present replicas and the last 20 that have stopped, oldest first; each is a task with a log")
          .fails(ApiError.INVALID, ApiError.NOT_FOUND, ApiError.UNAVAILABLE);

  private ServicesApi() {}

  /** A service as a request has it. */
  @Field(schema = "NewService")
  public record ServiceBody(
      @Field(required = true, max = 63) String name,
      @Field(orElse = "false", value = "Replaces another rule of this name") boolean replace,
      @Field(required = true) String component,
      @Field(orElse = "\"*\"") String versions,
      @Field(required = true) String operation,
      @Field("At most " + TaskContext.MAX_INPUT_BYTES + " bytes") byte @Nullable [] input,
      @Field("Any JSON value, instead of input; a replica gets it as compact UTF-8 text")
          @Nullable JsonNode inputJson,
      @Field(
              max = TaskSubmission.MAX_OPTIONS,
              value = "Each value is a string or a list of strings")
          Map<String, JsonNode> options,
      @Field(orElse = "\"all\"", value = "The nodes that may run replicas, as for a resident")
          String on,
      @Field(orElse = "\"1\"", value = "A number, or a range such as 0..3") String replicas,
      @Field(required = true, min = 1, max = 65_535, value = "Every member listens on it") int port,
      @Field(
              orElse = "" + DEFAULT_CONNECTIONS,
              value = "With a range: the open connections for each replica")
          int connections,
      @Field(
              orElse = "\"" + DEFAULT_IDLE + "\"",
              value = "With a range: unneeded replicas stop after this time")
          String idle,
      @Field(
              orElse = "\"" + DEFAULT_DRAIN_TIMEOUT + "\"",
              value = "How long a replica that is to stop may keep its connections")
          String drainTimeout,
      @Field(omitEmpty = true, value = HOSTS) List<String> hosts)
      implements ApiRecord {

    /** The same with these host names. */
    public ServiceBody withHosts(List<String> names) {
      return new ServiceBody(
          name,
          replace,
          component,
          versions,
          operation,
          input,
          inputJson,
          options,
          on,
          replicas,
          port,
          connections,
          idle,
          drainTimeout,
          names);
    }

    /** A service on any nodes, with the defaults. */
    public static ServiceBody of(
        String name, String component, String operation, String replicas, int port) {
      return new ServiceBody(
          name,
          false,
          component,
          "*",
          operation,
          null,
          null,
          Map.of(),
          "all",
          replicas,
          port,
          DEFAULT_CONNECTIONS,
          DEFAULT_IDLE,
          DEFAULT_DRAIN_TIMEOUT,
          List.of());
    }

    /** The template of its replicas. */
    public TaskSubmission task() {
      return new TasksApi.ResidentBody(
              name, on, replace, component, versions, operation, input, inputJson, options, null)
          .task();
    }
  }

  /** A service with its replicas and addresses. */
  public record ServiceFacts(
      String service,
      String component,
      int port,
      String replicas,
      @Field(oneOf = "removing failing updating starting rolled-back running idle unknown")
          String state,
      @Field("The number of endpoints") int healthy,
      int wanted,
      @Field("The versions of the endpoints, separated by commas") String version,
      String reason,
      String versions,
      String operation,
      String on,
      @Field("As the members have last reported them") long openConnections,
      @Field("HOST:PORT of the members that listen") List<String> addresses,
      @Field("The replicas that get new connections") List<ReplicaFacts> endpoints,
      @Field("The replicas that start or stop") List<ReplicaFacts> others,
      @Field(HOSTS) List<String> hosts)
      implements ApiRecord {}

  /** One replica of a service. */
  public record ReplicaFacts(
      String task,
      String node,
      String zone,
      @Field("On its node's 127.0.0.1; 0 until it is healthy") int port,
      String version,
      @Field(oneOf = "starting healthy draining stopping") String state,
      String reason)
      implements ApiRecord {}

  /** A present or earlier replica of a service. */
  public record ListedReplicaFacts(
      String task,
      String node,
      String version,
      @Field(oneOf = "starting healthy draining stopped failed") String state,
      String reason,
      @Field("When its task ended; left out before") @Nullable Instant ended)
      implements ApiRecord {
    /** The state of a replica that was stopped without a fault of its own. */
    public static final String STOPPED = "stopped";

    /** The state of a replica that has ended by itself, or was not healthy. */
    public static final String FAILED = "failed";
  }
}
