package io.mycelium.audit.replay;

import static io.mycelium.audit.replay.FileJournal.ADA;
import static io.mycelium.audit.replay.FileJournal.body;
import static io.mycelium.audit.replay.FileJournal.file;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A journal with one release, and the means to write work into it and to attest that. */
abstract class ProvenanceFixture {
  static final Principal ADMIN = new Principal("olga", Role.ADMIN);
  static final TaskFile BOOK = file("book", "the book");
  static final TaskFile PART = file("part", "a part");
  static final TaskFile TOTAL = file("total", "the total");

  final FileJournal log = new FileJournal();

  ProvenanceFixture(Path folder) throws IOException {
    log.publish(folder);
  }

  static Scheduling awaiting(String... tasks) {
    return new Scheduling(0, 0, null, Stream.of(tasks).map(TaskId::new).toList(), 0, List.of());
  }

  /** The run r1: split, a count for each of two parts, and a sum of the second count. */
  void pipeline(boolean listed) {
    List<TaskFile> parts = List.of(file("p0", "p0"), file("p1", "p1"));
    List<TaskFile> counts = List.of(file("p1/stdout", "count of p1"));
    log.submit("r1", ADA, body("run", List.of(BOOK), Scheduling.NONE));
    log.step("r1", "split", List.of(), "", List.of(BOOK));
    log.succeed("split--r1", "", listed ? log.listed(parts) : parts);
    for (TaskFile part : parts) {
      log.step("r1", "count", List.of("split"), part.name(), List.of(part));
      log.succeed("count-" + part.name() + "-r1", "count of " + part.name(), List.of());
    }
    log.step("r1", "sum", List.of("count"), "", listed ? log.listed(counts) : counts);
    log.succeed("sum--r1", "", List.of(TOTAL));
    log.succeed("r1", "", List.of(TOTAL));
  }

  void after(String id, String predecessor, List<TaskFile> files) {
    TaskId awaited = new TaskId(predecessor);
    log.submit(id, ADA, body(id, List.of(), awaiting(predecessor)));
    log.task(id, ADA, new TaskEvent.PredecessorSucceeded(awaited, files));
    log.succeed(id, "", List.of(TOTAL));
  }

  void submit(String id, Cause cause, NetworkTask body, byte[] input, boolean erasable) {
    var task =
        new NetworkTask.RunComponent(
            FileJournal.BOOKS, VersionRange.ANY, body.work().withInput(input));
    log.task(
        id,
        cause,
        new TaskEvent.Submitted(
            new TaskId(id), task, Envelope.GENESIS, cause, erasable ? new byte[1] : null));
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  Provenance ofFile(TaskFile file) {
    return ask(new AuditQuery.Attest(true, file.digest().hex(), true, true, ADMIN), false);
  }

  Provenance ofTask(String id) {
    return ask(new AuditQuery.Attest(false, id, true, true, ADMIN), false);
  }

  Provenance ask(AuditQuery.Attest query, boolean listsExpired) {
    return log.ask(query, listsExpired, JournalAudit.Unsigned.class).history();
  }

  int check(Provenance history) {
    return ProvenanceCheck.against(history, log, FileJournal.ROOT.publicKeys());
  }

  static List<String> ids(Provenance history) {
    return history.steps().stream().map(Provenance.Step::id).toList();
  }
}
