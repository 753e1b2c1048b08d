package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.routes.TasksApi.TaskBody;

/** A task in JSON; the input is any bytes in base64 or a plain JSON value. */
public final class TaskJson {
  private TaskJson() {}

  /** Writes a task. */
  public static String write(TaskSubmission task) {
    return Json.write(TaskBody.of(task));
  }
}
