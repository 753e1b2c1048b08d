package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A source behind a metered link; requests are limited to its remaining budget. */
public final class MeteredSource implements Source {
  /** The most bytes charged and requested at once. Bytes that are never read stay charged. */
  private static final long MAX_BATCH_BYTES = 4 << 20;

  private final Source source;
  private final ByteBudget budget;

  /** The same source within a budget. */
  public MeteredSource(Source source, ByteBudget budget) {
    this.source = source;
    this.budget = budget;
  }

  @Override
  public SourceId id() {
    return source.id();
  }

  @Override
  public SourceKind kind() {
    return source.kind();
  }

  @Override
  public SourceSession session(ContentLayout layout) {
    return new Session(source.session(layout), layout);
  }

  private final class Session extends ForwardingSession {
    private final ContentLayout layout;

    /** The chunks that were charged and not fetched yet; only these are requested ahead. */
    private final BitSet charged = new BitSet();

    Session(SourceSession session, ContentLayout layout) {
      super(session);
      this.layout = layout;
    }

    @Override
    public void prefetch(List<Integer> chunks) {
      if (!isSequential() && !charged.get(chunks.getFirst())) {
        charge(chunks);
      }
      super.prefetch(chunks.stream().filter(charged::get).toList());
    }

    private void charge(List<Integer> chunks) {
      charged.clear();
      long room = MAX_BATCH_BYTES;
      for (int chunk : chunks) {
        int bytes = layout.span(chunk).lengthBytes();
        if (bytes > Math.min(room, budget.leftBytes())) {
          return;
        }
        budget.take(bytes);
        charged.set(chunk);
        room -= bytes;
      }
    }

    @Override
    public Optional<ContentParts> parts() {
      return super.parts().map(Parts::new);
    }

    @Override
    public void fetch(int chunk, ByteBuffer target) {
      if (!charged.get(chunk)) {
        budget.take(bytesInVain(chunk) + target.remaining());
      }
      charged.clear(chunk);
      super.fetch(chunk, target);
    }
  }

  private final class Parts implements ContentParts {
    private final ContentParts parts;

    Parts(ContentParts parts) {
      this.parts = parts;
    }

    @Override
    public boolean readPieces(ByteArrayOutputStream file, BooleanSupplier goesOn) {
      int before = file.size();
      BooleanSupplier isPaid = () -> file.size() - before < budget.leftBytes();
      try {
        return isPaid.getAsBoolean()
            && parts.readPieces(file, () -> isPaid.getAsBoolean() && goesOn.getAsBoolean());
      } finally {
        budget.takeUpTo(file.size() - before);
      }
    }

    @Override
    public void read(List<Part> wanted, byte[] target) {
      budget.take(target.length);
      parts.read(wanted, target);
    }
  }
}
