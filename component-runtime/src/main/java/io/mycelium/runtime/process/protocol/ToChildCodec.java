package io.mycelium.runtime.process.protocol;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.SlotStorage;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The frames from the node to the process of a slot. */
public final class ToChildCodec {
  private static final int LOAD = 1;
  private static final int RUN = 2;
  private static final int CANCEL = 3;
  private static final int STOP = 4;
  private static final int ANSWER = 5;
  private static final int INVOKE = 6;
  private static final int PAGE = 8;
  private static final int SERVICE_CALLED = 9;
  private static final int SERVICE_CANCELLED = 10;
  private static final int SERVICE_ANSWERED = 11;
  private static final int DEFER = 12;

  private static final int FAILED = 5;
  private static final int VALUE = 8;

  private static final int MAX_PATH_BYTES = 4096;
  private static final int MAX_NAME_BYTES = 4096;

  private ToChildCodec() {}

  public static ByteBuffer encode(ToChild frame) {
    return switch (frame) {
      case ToChild.Load load -> load(load).done();
      case ToChild.Run(
              long run,
              TaskId task,
              long attempt,
              String operation,
              byte[] input,
              Path folder,
              int port) ->
          new FrameWriter(RUN)
              .number(run)
              .text(task.value())
              .number(attempt)
              .text(operation)
              .bytes(input)
              .text(folder == null ? "" : folder.toString())
              .number(port)
              .done();
      case ToChild.Cancel(long run) -> new FrameWriter(CANCEL).number(run).done();
      case ToChild.Defer(long question, Version next) ->
          new FrameWriter(DEFER).number(question).text(next.toString()).done();
      case ToChild.Stop() -> new FrameWriter(STOP).done();
      case ToChild.Answer(long call, var reply) -> {
        FrameWriter out = new FrameWriter(ANSWER).number(call);
        reply(out, reply);
        yield out.done();
      }
      case ToChild.Invoke(String method, byte[] arguments) ->
          new FrameWriter(INVOKE).text(method).bytes(arguments).done();
      case ToChild.Page(byte[] bytes) -> new FrameWriter(PAGE).bytes(bytes).done();
      case ToChild.ServiceCalled(long call, long offer, var what) -> {
        FrameWriter out = new FrameWriter(SERVICE_CALLED).number(call).number(offer);
        ServiceParts.call(out, what);
        yield out.done();
      }
      case ToChild.ServiceCancelled(long call) ->
          new FrameWriter(SERVICE_CANCELLED).number(call).done();
      case ToChild.ServiceAnswered(long call, var what) -> {
        FrameWriter out = new FrameWriter(SERVICE_ANSWERED).number(call);
        ServiceParts.answer(out, what);
        yield out.done();
      }
    };
  }

  /** Reads a frame without its length; refuses every other form. */
  public static ToChild decode(ByteBuffer bytes) {
    FrameReader in = new FrameReader(bytes);
    int type = in.small();
    ToChild frame =
        switch (type) {
          case LOAD -> load(in);
          case RUN ->
              new ToChild.Run(
                  in.number(),
                  new TaskId(in.text(TaskId.MAX_LENGTH)),
                  in.number(),
                  in.text(MAX_NAME_BYTES),
                  in.bytes(TaskContext.MAX_INPUT_BYTES),
                  pathOrNull(in),
                  (int) in.number());
          case CANCEL -> new ToChild.Cancel(in.number());
          case DEFER -> new ToChild.Defer(in.number(), Version.parse(in.text(Version.MAX_LENGTH)));
          case STOP -> new ToChild.Stop();
          case ANSWER -> new ToChild.Answer(in.number(), reply(in));
          case INVOKE ->
              new ToChild.Invoke(in.text(MAX_NAME_BYTES), in.bytes(FrameReader.MAX_FRAME_BYTES));
          case PAGE -> new ToChild.Page(in.bytes(ServiceParts.MAX_PAGE_BYTES));
          case SERVICE_CALLED ->
              new ToChild.ServiceCalled(in.number(), in.number(), ServiceParts.call(in));
          case SERVICE_CANCELLED -> new ToChild.ServiceCancelled(in.number());
          case SERVICE_ANSWERED ->
              new ToChild.ServiceAnswered(in.number(), ServiceParts.answer(in));
          default -> throw new IllegalArgumentException("a frame to a child has type " + type);
        };
    in.end();
    return frame;
  }

  private static FrameWriter load(ToChild.Load load) {
    FrameWriter out = new FrameWriter(LOAD);
    out.text(load.component().value()).text(load.version().toString()).number(load.generation());
    out.text(load.node().value()).text(load.mainClass()).count(load.jars().size());
    load.jars().forEach(jar -> out.text(jar.toString()));
    SlotStorage storage = load.storage();
    out.text(storage.scratch().toString()).number(storage.scratchQuotaBytes());
    out.text(storage.data().toString()).number(storage.dataQuotaBytes());
    RuntimeLimits limits = load.limits();
    Parts.time(out, limits.start());
    Parts.time(out, limits.stop());
    Parts.time(out, limits.interrupted());
    Parts.time(out, limits.progressInterval());
    var _ = out.count(load.lent().size());
    load.lent().forEach(out::choice);
    ServiceParts.contracts(out, load.provides());
    ServiceParts.contracts(out, load.requires());
    return out;
  }

  private static ToChild.Load load(FrameReader in) {
    return new ToChild.Load(
        new ComponentId(in.text(ComponentId.MAX_LENGTH)),
        Version.parse(in.text(Version.MAX_LENGTH)),
        in.number(),
        new NodeId(in.text(NodeId.LENGTH)),
        in.text(MAX_NAME_BYTES),
        jars(in),
        new SlotStorage(path(in), in.number(), path(in), in.number()),
        limits(in),
        ports(in),
        ServiceParts.contracts(in),
        ServiceParts.contracts(in));
  }

  private static Set<Facility> ports(FrameReader in) {
    Set<Facility> ports = EnumSet.noneOf(Facility.class);
    for (int left = in.count(Facility.values().length); left > 0; left--) {
      ports.add(in.choice(Facility.values()));
    }
    return ports;
  }

  private static List<Path> jars(FrameReader in) {
    int count = in.count(LoadRequest.MAX_JARS);
    List<Path> jars = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      jars.add(path(in));
    }
    return jars;
  }

  private static @Nullable Path pathOrNull(FrameReader in) {
    Path path = path(in);
    return path.toString().isEmpty() ? null : path;
  }

  private static Path path(FrameReader in) {
    return Path.of(in.text(MAX_PATH_BYTES));
  }

  /**
   * The intervals of garbage collections keep their defaults: a process needs no proof of its
   * unload.
   */
  private static RuntimeLimits limits(FrameReader in) {
    return new RuntimeLimits(
        Parts.time(in),
        Parts.time(in),
        Parts.time(in),
        Parts.time(in),
        RuntimeLimits.DEFAULTS.collectionInterval(),
        RuntimeLimits.DEFAULTS.leakedCollectionInterval());
  }

  private static void reply(FrameWriter out, ToChild.Reply reply) {
    switch (reply) {
      case ToChild.Reply.Value(byte[] bytes) -> out.small(VALUE).bytes(bytes);
      case ToChild.Reply.Failed(var kind, String text) -> out.small(FAILED).choice(kind).text(text);
    }
  }

  private static ToChild.Reply reply(FrameReader in) {
    int kind = in.small();
    return switch (kind) {
      case VALUE -> new ToChild.Reply.Value(in.bytes(FacilityPorts.MAX_VALUE_BYTES));
      case FAILED ->
          new ToChild.Reply.Failed(in.choice(ToChild.Kind.values()), in.text(Parts.MAX_TEXT_BYTES));
      default -> throw new IllegalArgumentException("an answer is of kind " + kind);
    };
  }
}
