package io.mycelium.node.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.AttestApi;
import io.mycelium.fleet.routes.DiscoveryApi;
import io.mycelium.fleet.routes.ExtensionsApi;
import io.mycelium.fleet.routes.FilesApi;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.ViewsApi;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a token that is limited to components within them. Each route needs a rule here that names
 * the components which a request concerns; a route without one is closed to such a token.
 */
public final class ComponentScope {
  /**
   * The routes that show nothing of any work, filter their lists, or are authorized by a signature.
   */
  private static final Set<Operation<?, ?>> OPEN =
      Set.of(
          AttestApi.ATTEST_FILE,
          AttestApi.ATTEST_TASK,
          SecurityApi.GET_PRINCIPAL,
          SecurityApi.GET_IDENTITY,
          ResourcesApi.LIST_RESOURCES,
          ResourcesApi.LIST_STATEMENTS,
          ExtensionsApi.LIST_EXTENSIONS,
          ReleasesApi.LIST_WITNESSES,
          ReleasesApi.APPEND_STATEMENT,
          ReleasesApi.UPLOAD_PART,
          ReleasesApi.DISCARD_UPLOAD,
          FilesApi.CHECK_FILE_ROOM,
          FilesApi.STORE_FILE,
          FilesApi.FIND_MISSING_FILES,
          FilesApi.UPLOAD_FILE_GROUP,
          FilesApi.UPLOAD_FILE_PART,
          JobsApi.STORE_ITEMS,
          ViewsApi.COUNT_TASKS,
          ViewsApi.GET_CLOCK,
          ViewsApi.GET_TASK_ACTIVITY,
          ViewsApi.GET_MEMORY_OF_EACH_NODE);

  private final BiFunction<ResourceKind, String, Optional<Resource>> describe;

  private final Predicate<String> runsSteps;
  private final Function<StoredFile, byte[]> lists;

  /** The files of the task that was asked for last, since a client fetches one after the other. */
  private volatile SoftReference<@Nullable Listed> last = new SoftReference<>(null);

  private record Listed(List<TaskFile> packed, Set<String> digests) {}

  /**
   * A scope that looks up the component of a named resource. The functions may block.
   *
   * @param runsSteps whether the work of a component holds results of other components, and so is
   *     only for its own submitter
   * @param lists reads a list of files
   */
  public ComponentScope(
      BiFunction<ResourceKind, String, Optional<Resource>> describe,
      Predicate<String> runsSteps,
      Function<StoredFile, byte[]> lists) {
    this.describe = describe;
    this.runsSteps = runsSteps;
    this.lists = lists;
  }

  /** The same routes behind the check. */
  public List<Route> over(List<Route> routes) {
    return routes.stream()
        .map(
            route ->
                route.with(
                    request -> {
                      if (!request.who().components().isEmpty()) {
                        check(route, request);
                      }
                      return route.handler().handle(request);
                    }))
        .toList();
  }

  private void check(Route route, ApiRequest request) {
    Operation<?, ?> operation = route.operation();
    if (operation == null
        ? route.template().equals(Protocol.DASHBOARD_CODES)
        : OPEN.contains(operation)) {
      return;
    }
    if (DiscoveryApi.GET_TRAEFIK_ROUTES.equals(operation)) {
      // A filtered answer would make the proxy drop the other routes.
      // A pattern such as m* is meant for real components.
      if (!request.who().components().contains(DiscoveryApi.ROUTES_COMPONENT)) {
        throw refusal(
            request, "this route needs a token with --components " + DiscoveryApi.ROUTES_COMPONENT);
      }
      return;
    }
    List<String> concerned =
        // An explanation of the audit also names the work of others.
        (route.template().startsWith("/v1/audit/")
                ? Optional.<List<String>>empty()
                : concerned(operation, request))
            .orElseThrow(() -> refusal(request, "this route concerns the whole fleet"));
    if (!concerned.stream().allMatch(request.who()::mayUse)) {
      throw refusal(request, "this request concerns another");
    }
  }

  private Optional<List<String>> concerned(
      @Nullable Operation<?, ?> operation, ApiRequest request) {

    if (request.path().containsKey("component")) {
      return Optional.of(List.of(request.path("component")));
    }
    if (operation == null || operation.equals(TasksApi.MOVE_TASK)) {
      return Optional.empty();
    }
    if (operation.equals(TasksApi.SUBMIT_TASK) || operation.equals(TasksApi.SUBMIT_TASKS)) {
      return Optional.of(ofTasks(operation, request));
    }
    ResourceKind added = operation.addedKind().filter(ResourceKind::isWork).orElse(null);
    if (added != null) {
      JsonNode body = body(request);
      String name = request.path().getOrDefault(added.singular(), body.path("name").asText());
      // The name may be that of another component's work, which the request would replace.
      return Optional.of(
          Stream.concat(
                  ofWork(body.has("task") ? body.path("task") : body, Set.of(), request),
                  existing(added, name, request))
              .toList());
    }
    if (operation.equals(SettingsApi.LIST_SETTING_CHANGES)) {
      return Optional.of(request.query("release", ""))
          .filter(release -> !release.isEmpty())
          .map(release -> List.of(release.split("@", 2)[0]));
    }
    if (operation.equals(TasksApi.SEARCH_LOGS)) {
      if (runsSteps.test(required(request, "component"))) {
        throw refusal(request, "these logs include the runs of others; name one with 'task logs'");
      }
      return Optional.of(List.of(required(request, "component")));
    }
    if (operation.equals(FilesApi.GET_FILE) || operation.equals(FilesApi.GET_FILE_CONTENT)) {
      return Optional.of(List.of(ofFiles(request, List.of(request.path("digest")))));
    }
    if (operation.equals(FilesApi.GET_FILE_GROUP)) {
      return Optional.of(
          List.of(
              ofFiles(
                  request,
                  FileRoutes.group(request).stream().map(is -> is.digest().hex()).toList())));
    }
    if (operation.equals(ResourcesApi.GET_RESOURCE)) {
      if (ResourceKind.named(request.path("kind")).equals(Optional.of(ResourceKind.INSTANCES))) {
        return Optional.of(List.of(request.path("name").replaceFirst(".*/", "")));
      }
      return Optional.of(
          ResourceKind.named(request.path("kind"))
              .filter(kind -> kind.isWork() || kind == ResourceKind.PROBLEMS)
              .stream()
              .map(kind -> componentOf(found(kind, request.path("name")), request))
              .toList());
    }
    return Stream.of(ResourceKind.values())
        .filter(kind -> kind.isWork() && request.path().containsKey(kind.singular()))
        .findFirst()
        .map(kind -> List.of(componentOf(found(kind, request.path(kind.singular())), request)));
  }

  private List<String> ofTasks(Operation<?, ?> operation, ApiRequest request) {
    JsonNode body = body(request);
    Stream<JsonNode> tasks =
        operation.equals(TasksApi.SUBMIT_TASK) ? Stream.of(body) : body.path("tasks").valueStream();
    Set<String> ids =
        body.path("tasks")
            .valueStream()
            .map(task -> task.path("id").asText())
            .collect(Collectors.toSet());
    return tasks
        .flatMap(
            task ->
                Stream.concat(
                    ofWork(task, ids, request),
                    existing(ResourceKind.TASKS, task.path("id").asText(), request)))
        .toList();
  }

  /** The work's own component, and those of its predecessors, whose outputs it would get. */
  private Stream<String> ofWork(JsonNode work, Set<String> submittedWith, ApiRequest request) {
    Stream<String> predecessors =
        Stream.of(work.path("after"), work.at("/options/after"))
            .flatMap(after -> after.isArray() ? after.valueStream() : Stream.of(after))
            .flatMap(after -> Stream.of(after.asText().split(",")))
            .map(String::strip)
            .filter(id -> !id.isEmpty() && !submittedWith.contains(id))
            .map(id -> componentOf(found(ResourceKind.TASKS, id), request));
    Stream<String> job =
        Stream.of(work.path("after-job"), work.at("/options/after-job"))
            .filter(name -> !name.isMissingNode() && !name.isNull())
            .map(
                name ->
                    componentOf(found(ResourceKind.JOBS, TasksApi.TaskBody.option(name)), request));
    return Stream.concat(
        Stream.of(
            NetworkTask.COMPONENT_OF_KIND.getOrDefault(
                work.path("kind").asText(), work.path("component").asText())),
        Stream.concat(predecessors, job));
  }

  private String ofFiles(ApiRequest request, List<String> digests) {
    Resource task = found(ResourceKind.TASKS, required(request, "task"));
    JsonNode facts = Json.MAPPER.valueToTree(task.facts());
    List<TaskFile> packed =
        Stream.of("inputs", "outputs", "logs")
            .flatMap(list -> facts.path(list).valueStream())
            .map(
                file ->
                    new TaskFile(
                        file.path("name").asText(),
                        file.path("size-bytes").asLong(),
                        new Digest(file.path("digest").asText())))
            .toList();
    Listed known = last.get();
    if (known == null || !known.packed().equals(packed) || !known.digests().containsAll(digests)) {
      known = new Listed(packed, digestsOf(packed));
      last = new SoftReference<>(known);
    }
    if (!known.digests().containsAll(digests)) {
      throw refusal(request, "task %s does not list this file".formatted(task.name()));
    }
    return componentOf(task, request);
  }

  private Set<String> digestsOf(List<TaskFile> packed) {
    try {
      return ListedFiles.reachable(packed, lists).stream()
          .map(file -> file.digest().hex())
          .collect(Collectors.toSet());
    } catch (FileStoreException e) {
      throw new ApiException(ApiError.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  private Stream<String> existing(ResourceKind kind, String name, ApiRequest request) {
    return describe.apply(kind, name).map(work -> componentOf(work, request)).stream();
  }

  private Resource found(ResourceKind kind, String name) {
    return describe
        .apply(kind, name)
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.NOT_FOUND, "there is no '%s' in %s".formatted(name, kind.path())));
  }

  private String componentOf(Resource work, ApiRequest request) {
    String component =
        work.facts().get("loads") instanceof List<?> loads
            ? String.valueOf(loads.getFirst()).replaceFirst(" .*", "")
            : work.text("component");
    if (runsSteps.test(component) && !work.text("principal").equals(request.who().name())) {
      throw refusal(request, "another token has submitted " + work.name());
    }
    return component;
  }

  private static JsonNode body(ApiRequest request) {
    return Json.readObject(request.body(), "the body");
  }

  private static String required(ApiRequest request, String parameter) {
    return Optional.of(request.query(parameter, ""))
        .filter(value -> !value.isEmpty())
        .orElseThrow(() -> refusal(request, "this request names no " + parameter));
  }

  private static ApiException refusal(ApiRequest request, String why) {
    return new ApiException(
        ApiError.FORBIDDEN,
        "token '%s' is limited to the components %s, and %s"
            .formatted(request.who().name(), String.join(", ", request.who().components()), why));
  }
}
