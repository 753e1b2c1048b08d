package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The facts of a component. */
public sealed interface ComponentFacts extends ApiRecord {
  /** The component's releases, and the operations of the newest usable one. */
  record Summary(
      String component,
      String latest,
      int releases,
      int instances,
      List<String> versions,
      List<String> bounds,
      List<String> nodes,
      Map<String, ComponentOperation> operations)
      implements ComponentFacts {}

  /** The releases that the component needs, or why they are not available. */
  record Needs(@Nullable List<String> needs, @Nullable List<String> unresolved)
      implements ComponentFacts {}

  /** The keys that are set for the component, each with its scope. */
  record Settings(Map<String, String> settings) implements ComponentFacts {}

  /** The rules that keep new tasks from its newest release; one that is not set is left out. */
  record Pins(
      @Field("The version of all nodes without a pin of their own") @Nullable String pinned,
      @Field("The pinned version of each such node") @Nullable Map<String, String> nodePins,
      @Field("The highest version that its update policy allows") @Nullable String current)
      implements ComponentFacts {}

  /** An operation, with its inputs if the manifest declares them. */
  record ComponentOperation(String description, @Nullable String inputs) implements ApiRecord {}
}
