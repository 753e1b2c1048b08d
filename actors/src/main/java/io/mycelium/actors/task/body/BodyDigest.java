package io.mycelium.actors.task.body;

import io.mycelium.distribution.Digest;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The digest that tells a repeated submission from another task. It covers the fields in a fixed
 * order, each with its length, so that no two bodies have the same encoding.
 */
public final class BodyDigest {
  private static final String ABSENT = "";

  private final ByteArrayOutputStream form = new ByteArrayOutputStream();

  private BodyDigest() {}

  /** Leaves out the baseline, which a retry of the same task may replace. */
  public static Digest of(NetworkTask task) {
    NetworkTask body = task.baseline() == null ? task : task.withBaseline(null);
    Work work = body.work();
    Work.Requirements wanted = work.requirements();
    BodyDigest digest = new BodyDigest();
    digest.text(kindOf(body));
    for (NetworkTask.Need need : body.loads()) {
      digest.text(need.component().value()).text(need.range().toString());
    }
    digest
        .text(work.operation())
        .bytes(work.input())
        .text(Long.toString(wanted.memoryBytes()))
        .text(wanted.zone() == null ? ABSENT : wanted.zone())
        .text(wanted.node() == null ? ABSENT : wanted.node().value())
        .text(
            switch (work.onCutOff()) {
              case Work.OnCutOff.Stop() -> "stop";
              case Work.OnCutOff.Continue(var ttl) -> "continue " + ttl;
              case Work.OnCutOff.Offline(var limit) -> "offline " + limit;
            })
        .text(work.timeLimit().toString());
    // Left out when empty, so that bodies stored without these lists keep their digest.
    wanted.notOn().forEach(node -> digest.text("not-on " + node.value()));
    wanted.capabilities().forEach(name -> digest.text("requires " + name));
    work.files()
        .forEach(
            file ->
                digest.text(
                    "file %s %s %s".formatted(file.digest(), file.sizeBytes(), file.name())));
    if (work.scheduling() != null) {
      work.options().options().forEach((name, value) -> digest.text(name + " " + value));
    }
    return Digest.of(digest.form.toByteArray());
  }

  private static String kindOf(NetworkTask body) {
    return switch (body) {
      case NetworkTask.HostVirtualMachine ignored -> "host-virtual-machine";
      case NetworkTask.ManageStorage ignored -> "manage-storage";
      case NetworkTask.NetworkCoordination ignored -> "network-coordination";
      case NetworkTask.RunComponent ignored -> "run-component";
    };
  }

  private BodyDigest text(String value) {
    return bytes(value.getBytes(StandardCharsets.UTF_8));
  }

  private BodyDigest bytes(byte[] value) {
    form.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(value.length).array());
    form.writeBytes(value);
    return this;
  }
}
