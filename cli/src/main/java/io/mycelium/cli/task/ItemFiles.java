package io.mycelium.cli.task;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.runtime.exec.StdoutFile;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The files in the folder of one item of a job or a step: its task's outputs and result.
 *
 * @param wasThere whether the folder had them all before
 */
record ItemFiles(List<String> names, boolean wasThere) {
  /** Fetches the files of a task that has succeeded; contents that have arrived are used. */
  static ItemFiles fetch(
      FleetClient client,
      Task task,
      OutputFolder into,
      List<byte[]> arrived,
      Consumer<String> status) {
    Optional<String> gone = EarlierWork.whyGone(task);
    if (gone.isPresent()) {
      throw new RefusedException("its task " + gone.get());
    }
    if (!task.hasSucceeded()) {
      // A retry may have begun since the item was listed.
      throw new RefusedException(
          "task %s is %s: %s".formatted(task.id(), task.state(), task.reason()));
    }
    FileTransfers transfers = client.files().of(task.id());
    List<NamedFile> outputs = transfers.expand(task.outputs());
    byte[] result = task.result();
    int fetched = into.fetch(outputs, arrived, transfers, status);
    List<String> names = new ArrayList<>(outputs.stream().map(NamedFile::name).toList());
    if (result.length > 0) {
      names.add(resultName(names));
      fetched += into.write(names.getLast(), result);
    }
    return new ItemFiles(names, fetched == 0 && !names.isEmpty());
  }

  /** The digests of the files that {@link #fetch} would bring, by name; none if they are gone. */
  static Map<String, String> digests(FleetClient client, Task task) {
    Map<String, String> digests = new HashMap<>();
    if (EarlierWork.whyGone(task).isEmpty()) {
      client
          .files()
          .of(task.id())
          .expand(task.outputs())
          .forEach(file -> digests.put(file.name(), file.digest()));
      if (task.result().length > 0) {
        digests.put(resultName(digests.keySet()), Digest.of(task.result()).hex());
      }
    }
    return digests;
  }

  private static String resultName(Collection<String> outputs) {
    return outputs.contains(StdoutFile.NAME) ? StdoutFile.OTHER_NAME : StdoutFile.NAME;
  }
}
