package io.mycelium.node.api.http;

import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Counts the requests that have not been answered yet, and passes them on unchanged. */
final class OpenRequests extends Handler.Wrapper {
  private final AtomicInteger open = new AtomicInteger();

  OpenRequests(Handler handler) {
    super(handler);
  }

  int count() {
    return open.get();
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    open.incrementAndGet();
    Request.addCompletionListener(request, _ -> open.decrementAndGet());
    return super.handle(request, response, callback);
  }
}
