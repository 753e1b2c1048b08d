package io.mycelium.storage.csi;

import static io.grpc.Status.Code.ALREADY_EXISTS;
import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.grpc.Status.Code.INTERNAL;
import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.NOT_FOUND;
import static io.grpc.Status.Code.OUT_OF_RANGE;
import static io.grpc.Status.Code.RESOURCE_EXHAUSTED;
import static io.grpc.Status.Code.UNAVAILABLE;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.mycelium.api.ComponentLog;
import io.mycelium.storage.csi.Csi.ProbeResponse;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Binds blocking handlers to the unary methods of one service, and gives failures their codes. */
final class Calls {
  private final String service;
  private final ComponentLog log;
  private final ServerServiceDefinition.Builder methods;

  /** Answers one request. */
  interface Handler<Q> {
    MessageLite.Builder handle(Q request) throws IOException, InterruptedException;
  }

  /** Only the parser of requests is ever used by a server. */
  record Codec<M extends MessageLite>(Parser<? extends M> parser)
      implements MethodDescriptor.Marshaller<M> {
    @Override
    public InputStream stream(M message) {
      return new ByteArrayInputStream(message.toByteArray());
    }

    @Override
    public M parse(InputStream bytes) {
      try {
        return parser.parseFrom(bytes);
      } catch (IOException e) {
        throw refusal(INTERNAL, "the message is malformed: " + e.getMessage());
      }
    }
  }

  Calls(String service, ComponentLog log) {
    this.service = "csi.v1." + service;
    this.log = log;
    this.methods = ServerServiceDefinition.builder(this.service);
  }

  /** The failure that a client receives with this code and text. */
  static StatusRuntimeException refusal(Status.Code code, String text) {
    return code.toStatus().withDescription(text).asRuntimeException();
  }

  <Q extends MessageLite> Calls on(String method, Parser<Q> parser, Handler<Q> handler) {
    methods.addMethod(
        MethodDescriptor.newBuilder(
                new Codec<Q>(parser), new Codec<MessageLite>(ProbeResponse.parser()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(service + "/" + method)
            .build(),
        ServerCalls.asyncUnaryCall(
            (request, reply) -> {
              try {
                reply.onNext(handler.handle(request).build());
                reply.onCompleted();
              } catch (IOException | InterruptedException | RuntimeException e) {
                Status status = statusOf(e);
                if (status.getCode() == INTERNAL) {
                  log.error("CSI call %s has failed".formatted(method), e);
                }
                reply.onError(status.asRuntimeException());
              }
            }));
    return this;
  }

  ServerServiceDefinition build() {
    return methods.build();
  }

  private static Status statusOf(Exception failure) {
    return switch (failure) {
      case StatusRuntimeException e -> e.getStatus();
      case VolumeException e -> codeOf(e.reason()).toStatus().withDescription(e.getMessage());
      case InterruptedException _ -> Status.UNAVAILABLE.withDescription("the driver is stopping");
      default ->
          (String.valueOf(failure.getMessage()).contains("No space left")
                  ? Status.RESOURCE_EXHAUSTED
                  : Status.INTERNAL)
              .withDescription(failure.toString());
    };
  }

  private static Status.Code codeOf(Reason reason) {
    return switch (reason) {
      case INVALID -> INVALID_ARGUMENT;
      case NOT_FOUND -> NOT_FOUND;
      case CONFLICT -> ALREADY_EXISTS;
      case IN_USE, WRONG_NODE -> FAILED_PRECONDITION;
      case NO_SPACE -> RESOURCE_EXHAUSTED;
      case OUT_OF_RANGE -> OUT_OF_RANGE;
      case UNAVAILABLE -> UNAVAILABLE;
    };
  }
}
