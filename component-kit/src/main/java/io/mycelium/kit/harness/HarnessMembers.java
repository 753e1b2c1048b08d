package io.mycelium.kit.harness;

import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The members that the test node knows: itself and the nodes that the test adds. */
public final class HarnessMembers implements Members {
  private static final double REPUTATION = 0.5;

  private final NodeId self;
  private final Map<NodeId, Member> members = new TreeMap<>();
  private final List<Consumer<List<Member>>> listeners = new CopyOnWriteArrayList<>();

  HarnessMembers(NodeId self) {
    this.self = self;
    members.put(self, new Member(self, Kind.RHIZOMORPH, "", true, REPUTATION));
  }

  /** Adds or updates a node, and notifies the component. */
  public void set(Member member) {
    synchronized (this) {
      members.put(member.node(), member);
    }
    tell();
  }

  /** Removes a node and notifies the component; the test node can't be removed. */
  public void remove(NodeId node) {
    synchronized (this) {
      if (node.equals(self)) {
        throw new IllegalArgumentException(
            "%s is the node under test and can't be removed".formatted(node));
      }
      members.remove(node);
    }
    tell();
  }

  /** The same nodes as another node sees them; that node is added if it is new. */
  Members seenFrom(NodeId node) {
    if (all().stream().noneMatch(member -> member.node().equals(node))) {
      set(new Member(node, Kind.RHIZOMORPH, "", true, REPUTATION));
    }
    return new Members() {
      @Override
      public Member self() {
        return all().stream()
            .filter(member -> member.node().equals(node))
            .findAny()
            .orElseGet(() -> new Member(node, Kind.RHIZOMORPH, "", false, REPUTATION));
      }

      @Override
      public List<Member> all() {
        return HarnessMembers.this.all();
      }

      @Override
      public Registration onChange(Consumer<List<Member>> listener) {
        return HarnessMembers.this.onChange(listener);
      }
    };
  }

  private void tell() {
    List<Member> now = all();
    listeners.forEach(listener -> listener.accept(now));
  }

  @Override
  public synchronized Member self() {
    Member member = members.get(self);
    if (member == null) {
      throw new IllegalStateException("node %s does not know itself".formatted(self));
    }
    return member;
  }

  @Override
  public synchronized List<Member> all() {
    return List.copyOf(members.values());
  }

  @Override
  public Registration onChange(Consumer<List<Member>> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}
