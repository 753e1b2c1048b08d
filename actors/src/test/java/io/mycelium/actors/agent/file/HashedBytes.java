package io.mycelium.actors.agent.file;

import io.mycelium.distribution.Digest;
import java.security.MessageDigest;
import java.security.MessageDigestSpi;
import java.security.Provider;
import java.security.Security;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that this process gives to SHA-256, until it is closed. */
final class HashedBytes implements AutoCloseable {
  private static final String NAME = "counting";

  private final AtomicLong count = new AtomicLong();
  private final MessageDigest real = Digest.sha256();

  HashedBytes() {
    Security.insertProviderAt(new Counting(this), 1);
  }

  /** How often so many bytes were hashed since the last call, to two decimal places. */
  double passesOver(long sizeBytes) {
    return Math.round(100.0 * count.getAndSet(0) / sizeBytes) / 100.0;
  }

  @Override
  public void close() {
    Security.removeProvider(NAME);
  }

  private static final class Counting extends Provider {
    private static final long serialVersionUID = 1L;

    Counting(HashedBytes total) {
      super(NAME, "1", "counts the bytes of SHA-256");
      putService(
          new Service(this, "MessageDigest", "SHA-256", Counter.class.getName(), null, null) {
            @Override
            public Object newInstance(Object parameter) {
              return total.new Counter();
            }
          });
    }
  }

  private final class Counter extends MessageDigestSpi {
    private final MessageDigest digest;

    Counter() {
      try {
        digest = (MessageDigest) real.clone();
      } catch (CloneNotSupportedException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    protected void engineUpdate(byte input) {
      engineUpdate(new byte[] {input}, 0, 1);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int length) {
      count.addAndGet(length);
      digest.update(input, offset, length);
    }

    @Override
    protected int engineGetDigestLength() {
      return Digest.BYTES;
    }

    @Override
    protected byte[] engineDigest() {
      return digest.digest();
    }

    @Override
    protected void engineReset() {
      digest.reset();
    }
  }
}
