package io.mycelium.node.api.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.agent.file.FileGroups;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.routes.JobResultsApi;
import io.mycelium.fleet.routes.JobResultsApi.JobResultFacts;
import io.mycelium.node.api.FleetQueries;
import io.mycelium.node.api.task.BatchedItems;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.node.api.task.TaskListing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** Collects the tasks and small output files of a job's items for one answer. Calls block. */
public record JobResults(
    JobQueries jobs, StoredTasks stored, FleetQueries tasks, FileGroups files) {
  private static final int READ_AT_ONCE = 50;
  private static final int ASKED_AT_ONCE = 8;

  /** An answer ends once it exceeds this size, which also limits the files of one item. */
  private static final int ANSWER_BYTES = 1 << 20;

  private record Found(int item, @Nullable JsonNode task, List<StoredFile> outputs) {
    long bytes() {
      return String.valueOf(task).length()
          + outputs.stream().mapToLong(StoredFile::sizeBytes).sum();
    }
  }

  public ListPage of(JobName name, String numbers, boolean withContents) {
    JobState job = jobs.require(name);
    BatchedItems batched = new BatchedItems(jobs.asking());
    PlainItems reader = jobs.items(job.plan());
    List<Found> found = new ArrayList<>();
    Iterator<List<Integer>> rest =
        items(numbers, job.plan().items()).stream()
            .gather(Gatherers.windowFixed(READ_AT_ONCE))
            .iterator();
    for (long bytes = 0; bytes < ANSWER_BYTES && rest.hasNext(); ) {
      List<Integer> items = rest.next();
      Map<Integer, Resource> described = describe(name, job, items, batched, reader);
      for (int item : items) {
        Found next = found(item, Optional.ofNullable(described.get(item)), withContents);
        if (bytes < ANSWER_BYTES) {
          found.add(next);
          bytes += next.bytes();
        }
      }
    }
    Map<StoredFile, byte[]> contents =
        files.read(found.stream().flatMap(each -> each.outputs().stream()).toList());
    return ListPage.of(
        found.stream()
            .map(
                each ->
                    new JobResultFacts(
                        each.item() + 1,
                        reader.name(each.item()),
                        job.statusOf(each.item()).text(),
                        each.task(),
                        each.outputs().stream()
                            .flatMap(file -> Optional.ofNullable(contents.get(file)).stream())
                            .toList()))
            .map(result -> Resource.of(result.item(), result))
            .toList());
  }

  /**
   * The tasks of the items that have succeeded. Starting an entity costs more than a short item.
   */
  private Map<Integer, Resource> describe(
      JobName name, JobState job, List<Integer> items, BatchedItems batched, PlainItems reader) {
    Map<Integer, TaskId> ids = new HashMap<>();
    items.stream()
        .filter(item -> job.statusOf(item) == JobState.Status.SUCCEEDED)
        .forEach(item -> ids.put(item, jobs.itemTasks().of(name, job, item, reader)));
    Map<TaskId, TaskReply.Description> read = stored.succeeded(ids.values());
    Map<Integer, Resource> described = new HashMap<>();
    List<Map.Entry<Integer, TaskId>> others = new ArrayList<>();
    ids.forEach(
        (item, id) ->
            Optional.ofNullable(read.get(id))
                .or(() -> batched.succeeded(name, job.plan(), item))
                .ifPresentOrElse(
                    task -> described.put(item, TaskListing.ofItem(task)),
                    () -> others.add(Map.entry(item, id))));
    others.stream()
        .gather(
            Gatherers.mapConcurrent(
                ASKED_AT_ONCE,
                other ->
                    tasks
                        .describe(ResourceKind.TASKS, other.getValue().value())
                        .map(task -> Map.entry(other.getKey(), task))))
        .flatMap(Optional::stream)
        .forEach(task -> described.put(task.getKey(), task.getValue()));
    return described;
  }

  private static Found found(int item, Optional<Resource> described, boolean withContents) {
    if (described.isEmpty()) {
      return new Found(item, null, List.of());
    }
    Task task = new Task(Json.MAPPER.valueToTree(described.get()));
    return new Found(item, task.json(), withContents ? small(task.outputs()) : List.of());
  }

  private static List<StoredFile> small(List<NamedFile> outputs) {
    List<StoredFile> small = new ArrayList<>();
    long bytes = 0;
    for (NamedFile output : outputs) {
      StoredFile file = new StoredFile(new Digest(output.digest()), output.sizeBytes());
      if (InlineFiles.fits(file) && bytes + file.sizeBytes() <= ANSWER_BYTES) {
        small.add(file);
        bytes += file.sizeBytes();
      }
    }
    return small;
  }

  /** Converts a list of item numbers, which start at 1, to indexes, which start at 0. */
  private static List<Integer> items(String numbers, int total) {
    List<String> given = List.of(numbers.split(",", -1));
    if (given.size() > JobResultsApi.MAX_ITEMS) {
      throw new IllegalArgumentException(
          "items has %d numbers, the limit is %d; send several requests"
              .formatted(given.size(), JobResultsApi.MAX_ITEMS));
    }
    for (String number : given) {
      if (!number.matches("[1-9][0-9]{0,6}") || Integer.parseInt(number) > total) {
        throw new IllegalArgumentException(
            "items has '%s'; give numbers from 1 to %d, with commas between them"
                .formatted(number, total));
      }
    }
    return given.stream().map(number -> Integer.parseInt(number) - 1).toList();
  }
}
