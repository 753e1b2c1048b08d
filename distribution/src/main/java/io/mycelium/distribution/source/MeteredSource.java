package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A source over a link that costs: it is asked only for what its budget has left. */
public final class MeteredSource implements Source {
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
    return new Session(source.session(layout));
  }

  private final class Session extends ForwardingSession {

    Session(SourceSession session) {
      super(session);
    }

    @Override
    public Optional<ContentParts> parts() {
      return super.parts().map(Parts::new);
    }

    @Override
    public void fetch(int chunk, ByteBuffer target) {
      budget.take(bytesInVain(chunk) + target.remaining());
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
