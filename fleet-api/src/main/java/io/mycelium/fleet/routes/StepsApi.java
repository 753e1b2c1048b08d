package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import java.util.List;

/** The routes that show the steps of a run, which is a task of a component such as a pipeline. */
public final class StepsApi {
  private static final Group API = new Group("tasks");

  public static final Operation<Void, ListPage> LIST_STEPS =
      API.get(
              "/v1/tasks/{task}/steps",
              "listTaskSteps",
              Body.list(StepFacts.class),
              "The steps of a task's latest attempt, each after those that it needs; none for most tasks")
          .fails(ApiError.INVALID, ApiError.NOT_FOUND, ApiError.UNAVAILABLE);

  public static final Operation<Void, ListPage> LIST_STEP_ITEMS =
      API.get(
              "/v1/tasks/{task}/steps/{step}",
              "listTaskStepItems",
              Body.list(StepItemFacts.class),
              "A page of the items of a step that have started, with their tasks")
          .with(
              Detail.query(
                  "state", String.class, "Only those that are running, ran, reused or failed"),
              Detail.query("cursor", String.class, "The field next of the page before"))
          .fails(ApiError.INVALID, ApiError.NOT_FOUND, ApiError.UNAVAILABLE);

  /** A step, with the counts of its items. */
  public record StepFacts(
      String step,
      @Field("The steps whose outputs it reads") List<String> needs,
      @Field("As NAME@VERSION") String release,
      @Field("The range from which the release was chosen") String versions,
      String operation,
      @Field(oneOf = "waiting running succeeded failed stopped") String state,
      @Field("As far as they are known") int items,
      int ran,
      int reused,
      int failed,
      int running,
      @Field("Why it runs, waits or has failed") String reason)
      implements ApiRecord {}

  /** An item of a step. */
  public record StepItemFacts(
      @Field("Empty if the step has only one task") String item,
      @Field("Empty if it was refused") String task,
      @Field(oneOf = "running ran reused failed") String state,
      @Field("Why a running item has no node yet") String reason)
      implements ApiRecord {}

  private StepsApi() {}
}
