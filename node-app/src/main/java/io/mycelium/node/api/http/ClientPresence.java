package io.mycelium.node.api.http;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Whether the client of a request is still connected. Jetty does not read between a request's body
 * and its answer, so it would notice only when it writes. Only the request's thread may ask.
 */
record ClientPresence(Request request, Response response) implements BooleanSupplier {
  @Override
  public boolean getAsBoolean() {
    try {
      int read =
          request
              .getConnectionMetaData()
              .getConnection()
              .getEndPoint()
              .fill(BufferUtil.allocate(1));
      if (read > 0) {
        // That byte began a pipelined request, which its client repeats on a new connection.
        response.getHeaders().put(HttpFields.CONNECTION_CLOSE);
      }
      return read >= 0;
    } catch (IOException _) {
      return false;
    }
  }
}
