package io.mycelium.runtime.process.protocol;

import io.mycelium.api.Services;
import io.mycelium.runtime.services.ServiceAnswer;
import io.mycelium.runtime.services.ServiceCall;
import java.io.ByteArrayOutputStream;

/**
 * Puts the pages of a value together. The pages of a value follow each other, so there is never
 * more than one value here. Only the reading thread uses it.
 */
public final class PageBuffer {
  private final ByteArrayOutputStream pages = new ByteArrayOutputStream();

  public void add(byte[] page) {
    if (pages.size() + page.length > Services.MAX_CALL_BYTES) {
      pages.reset();
      throw new IllegalArgumentException(
          "a value has more than %d bytes".formatted(Services.MAX_CALL_BYTES));
    }
    pages.writeBytes(page);
  }

  /** The call with all of its arguments. */
  public ServiceCall whole(ServiceCall end) {
    return end.withArguments(whole(end.arguments()));
  }

  /** The answer with all of its value. */
  public ServiceAnswer whole(ServiceAnswer end) {
    if (end instanceof ServiceAnswer.Returned(String by, byte[] value)) {
      return new ServiceAnswer.Returned(by, whole(value));
    }
    if (pages.size() > 0) {
      throw new IllegalArgumentException("pages arrived without the value that they belong to");
    }
    return end;
  }

  private byte[] whole(byte[] end) {
    if (pages.size() == 0) {
      return end;
    }
    add(end);
    byte[] all = pages.toByteArray();
    pages.reset();
    return all;
  }
}
