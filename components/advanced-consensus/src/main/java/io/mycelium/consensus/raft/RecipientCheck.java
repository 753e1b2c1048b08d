package io.mycelium.consensus.raft;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses requests for another member. Ratis does not check this, so a node that lost its data
 * would acknowledge entries for its former id, which has the same address, and be counted twice.
 */
record RecipientCheck(String self) implements ServerInterceptor {
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean refused;

      @Override
      public void onMessage(Q message) {
        if (refused) {
          return;
        }
        refused = !isForSelf(message);
        if (refused) {
          call.close(Status.NOT_FOUND.withDescription("this member is " + self), new Metadata());
        } else {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  private boolean isForSelf(Object message) {
    return switch (message) {
      case AppendEntriesRequestProto request -> names(request.getServerRequest());
      case RequestVoteRequestProto request -> names(request.getServerRequest());
      case InstallSnapshotRequestProto request -> names(request.getServerRequest());
      case StartLeaderElectionRequestProto request -> names(request.getServerRequest());
      case GroupInfoRequestProto request -> names(request.getRpcRequest());
      default -> true;
    };
  }

  private boolean names(RaftRpcRequestProto request) {
    return request.getReplyId().toStringUtf8().equals(self);
  }
}
