package io.mycelium.runtime.process.protocol;

import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.TaskContext;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.StatusText;
import java.nio.ByteBuffer;

/** The frames from the process of a slot to its node. The node trusts none of them. */
public final class ToNodeCodec {
  /** The version of the protocol; both sides are of one build, so there is no other. */
  public static final int PROTOCOL = 7;

  private static final int HELLO = 1;
  private static final int LOADED = 2;
  private static final int REFUSED = 3;
  private static final int PROGRESS = 4;
  private static final int LINE = 5;
  private static final int ENDED = 6;
  private static final int LOG = 7;
  private static final int STOPPED = 13;
  private static final int PAGE = 14;
  private static final int OFFERED = 15;
  private static final int WITHDRAWN = 16;
  private static final int SERVICE_CALLED = 17;
  private static final int SERVICE_CANCELLED = 18;
  private static final int SERVICE_ANSWERED = 19;
  private static final int MAY_DEFER = 20;
  private static final int DEFERRED = 21;
  private static final int INVOKE = 22;
  private static final int STATUS = 23;

  private static final int MAX_MARK_BYTES = 256;
  private static final int MAX_MESSAGE_BYTES = 1024;

  private ToNodeCodec() {}

  public static ByteBuffer encode(ToNode frame) {
    FrameWriter out =
        switch (frame) {
          case ToNode.Hello(int protocol, String mark) ->
              new FrameWriter(HELLO).small(protocol).text(mark);
          case ToNode.Loaded() -> new FrameWriter(LOADED);
          case ToNode.MayDefer() -> new FrameWriter(MAY_DEFER);
          case ToNode.Deferred(long question, long millis) ->
              new FrameWriter(DEFERRED).number(question).number(millis);
          case ToNode.Refused(var reason, String text, boolean passes) ->
              new FrameWriter(REFUSED).choice(reason).text(text).small(passes ? 1 : 0);
          case ToNode.Progress(long run, double fraction, String message) ->
              new FrameWriter(PROGRESS).number(run).decimal(fraction).text(message);
          case ToNode.Status(long run, String json) ->
              new FrameWriter(STATUS).number(run).text(json);
          case ToNode.Line(long run, String text) -> new FrameWriter(LINE).number(run).text(text);
          case ToNode.Ended(long run, var outcome, FailureCode code) -> {
            FrameWriter ended = new FrameWriter(ENDED).number(run);
            Parts.outcome(ended, outcome);
            yield ended.choice(code);
          }
          case ToNode.Log(var level, String text) -> new FrameWriter(LOG).choice(level).text(text);
          case ToNode.Invoke(long call, var facility, String method, byte[] arguments) ->
              new FrameWriter(INVOKE).number(call).choice(facility).text(method).bytes(arguments);
          case ToNode.Stopped() -> new FrameWriter(STOPPED);
          case ToNode.Page(byte[] bytes) -> new FrameWriter(PAGE).bytes(bytes);
          case ToNode.Offered(long offer, String contract) ->
              new FrameWriter(OFFERED).number(offer).text(contract);
          case ToNode.Withdrawn(long offer) -> new FrameWriter(WITHDRAWN).number(offer);
          case ToNode.ServiceCalled(long call, String contract, var what) -> {
            FrameWriter called = new FrameWriter(SERVICE_CALLED).number(call).text(contract);
            ServiceParts.call(called, what);
            yield called;
          }
          case ToNode.ServiceCancelled(long call) ->
              new FrameWriter(SERVICE_CANCELLED).number(call);
          case ToNode.ServiceAnswered(long call, var what) -> {
            FrameWriter answered = new FrameWriter(SERVICE_ANSWERED).number(call);
            ServiceParts.answer(answered, what);
            yield answered;
          }
        };
    return out.done();
  }

  /** Reads a frame without its length; refuses every other form. */
  public static ToNode decode(ByteBuffer bytes) {
    FrameReader in = new FrameReader(bytes);
    int type = in.small();
    ToNode frame =
        switch (type) {
          case HELLO -> new ToNode.Hello(in.small(), in.text(MAX_MARK_BYTES));
          case LOADED -> new ToNode.Loaded();
          case REFUSED ->
              new ToNode.Refused(
                  in.choice(LoadException.Reason.values()),
                  in.cleanText(Parts.MAX_TEXT_BYTES),
                  in.small() != 0);
          case PROGRESS ->
              new ToNode.Progress(
                  in.number(), fraction(in.decimal()), in.cleanText(MAX_MESSAGE_BYTES));
          case STATUS ->
              new ToNode.Status(
                  in.number(), StatusText.checked(in.text(TaskContext.MAX_STATUS_BYTES)));
          case LINE -> new ToNode.Line(in.number(), in.cleanText(Parts.MAX_TEXT_BYTES));
          case ENDED ->
              new ToNode.Ended(in.number(), Parts.outcome(in), in.choice(FailureCode.values()));
          case LOG ->
              new ToNode.Log(
                  in.choice(NodeFacilities.Level.values()), in.cleanText(Parts.MAX_TEXT_BYTES));
          case INVOKE -> invoke(in);
          case STOPPED -> new ToNode.Stopped();
          case PAGE -> new ToNode.Page(in.bytes(ServiceParts.MAX_PAGE_BYTES));
          case OFFERED -> new ToNode.Offered(in.number(), in.text(ServiceParts.MAX_CONTRACT_BYTES));
          case WITHDRAWN -> new ToNode.Withdrawn(in.number());
          case SERVICE_CALLED ->
              new ToNode.ServiceCalled(
                  in.number(), in.text(ServiceParts.MAX_CONTRACT_BYTES), ServiceParts.call(in));
          case SERVICE_CANCELLED -> new ToNode.ServiceCancelled(in.number());
          case SERVICE_ANSWERED -> new ToNode.ServiceAnswered(in.number(), ServiceParts.answer(in));
          case MAY_DEFER -> new ToNode.MayDefer();
          case DEFERRED -> new ToNode.Deferred(in.number(), notNegative(in.number()));
          default -> throw new IllegalArgumentException("a frame of a child has type " + type);
        };
    in.end();
    return frame;
  }

  private static ToNode invoke(FrameReader in) {
    long call = in.number();
    Facility facility = in.choice(Facility.values());
    return new ToNode.Invoke(
        call, facility, in.text(MAX_MARK_BYTES), in.bytes(FacilityPorts.maxValueBytes(facility)));
  }

  private static double fraction(double value) {
    if (!(value >= 0 && value <= 1)) {
      throw new IllegalArgumentException("a fraction is " + value);
    }
    return value;
  }

  private static long notNegative(long value) {
    if (value < 0) {
      throw new IllegalArgumentException("an amount is " + value);
    }
    return value;
  }
}
