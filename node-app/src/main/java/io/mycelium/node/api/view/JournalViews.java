package io.mycelium.node.api.view;

import io.mycelium.actors.event.Entities;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.routes.ViewsApi;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.ListParameters;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.task.TaskAttempts;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.api.task.TaskOwners;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.util.List;
import java.util.function.Supplier;

/**
 * The views of the event log and the entities that are cheap enough for a dashboard to poll.
 *
 * @param lastVerification the time and result of the last verification on this machine
 * @param up the ids of the reachable members
 */
public record JournalViews(
    JournalReader journal,
    Entities entities,
    TaskBoard tasks,
    Timeline timeline,
    Supplier<Object> lastVerification,
    Supplier<List<String>> up) {
  /** The routes. */
  public List<Route> routes() {
    return List.of(
        Route.of(
            ViewsApi.COUNT_TASKS,
            request -> Json.MAPPER.valueToTree(tasks.countsByState(ListParameters.of(request)))),
        Route.of(
            ViewsApi.LIST_OWNERS,
            request -> ListPage.of(TaskOwners.read(journal, request.task(), request.who()))),
        Route.of(
            ViewsApi.LIST_ATTEMPTS,
            request -> ListPage.of(TaskAttempts.read(journal, request.task()).shown())),
        Route.of(
            ViewsApi.GET_LIFE,
            request ->
                InstanceLife.read(
                    journal,
                    new InstanceId(new NodeId(request.path("node")), request.component()))),
        Route.responding(
            ViewsApi.GET_TIMELINE,
            request ->
                ApiResponse.ok(timeline.at(request.timeOrNow("time"), ListParameters.of(request)))),
        Route.of(
            ViewsApi.LIST_VOLUMES,
            _ -> ListPage.of(VolumeList.read(new EntityClient(entities, journal), up.get()))),
        Route.responding(
            ViewsApi.GET_LAST_VERIFICATION, _ -> ApiResponse.ok(lastVerification.get())));
  }
}
