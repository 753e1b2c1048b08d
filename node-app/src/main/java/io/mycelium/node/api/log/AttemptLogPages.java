package io.mycelium.node.api.log;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.TasksApi.LogLineFacts;
import io.mycelium.node.api.task.TaskAttempts.Attempt;
import io.mycelium.node.log.LogLine;
import io.mycelium.node.log.LogReader;
import io.mycelium.node.log.LogSources;
import io.mycelium.node.log.LogSources.Answer;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Reads pages of the logs of attempts for one request: from their nodes, or else from a copy. */
final class AttemptLogPages {
  private final LogSources sources;
  private final Supplier<NodeNames> names;

  /** The nodes that did not answer. They are skipped, so a frozen node delays a request once. */
  private final Set<NodeId> silent = new HashSet<>();

  AttemptLogPages(LogSources sources, Supplier<NodeNames> names) {
    this.sources = sources;
    this.names = names;
  }

  static long index(long attempt, long line) {
    return (attempt - 1) * LogQuery.INDEXES_PER_ATTEMPT + line;
  }

  static long attemptOf(long index) {
    return index / LogQuery.INDEXES_PER_ATTEMPT + 1;
  }

  /** How many lines of an attempt are at or before an index. */
  static long linesUpTo(long index, long attempt) {
    return Math.max(0, index - index(attempt, 0));
  }

  /** A page of one attempt. If its log can't be read, the page has one notice that says why. */
  FeedPage read(TaskId task, Attempt attempt, LogReader.Filter filter) {
    Instant ended = attempt.ended();
    boolean isExpired = ended != null && sources.isExpired(ended);
    String node = attempt.node() == null ? "" : attempt.node().value();
    long number = attempt.number();
    Answer answer = isExpired ? new Answer.Absent() : find(task, attempt, filter);
    List<Resource> items = new ArrayList<>();
    if (answer instanceof Answer.Found(LogReader.Page page)) {
      for (LogLine line : page.lines()) {
        items.add(
            Resource.of(
                Long.toString(index(number, line.number())),
                new LogLineFacts(
                    number,
                    line.text(),
                    task.value(),
                    node,
                    line.timeMs() == 0 ? null : Instant.ofEpochMilli(line.timeMs()),
                    line.notice() ? LogLineFacts.MISSING : null)));
      }
      return new FeedPage(
          items, index(number, page.next()), !attempt.isOpen() && !page.more(), page.more());
    }
    long next = index(number, filter.after());
    boolean isRemoved =
        answer instanceof Answer.Silent && attempt.copy() == null && isRemoved(node);
    boolean isSilent = answer instanceof Answer.Silent && !isRemoved;
    if (isSilent || ((isRemoved || attempt.copy() != null) && filter.text().isEmpty())) {
      String text =
          isSilent
              ? "[the log of attempt %d can't be read: %s did not answer, and no other node has a copy]"
                  .formatted(number, names.get().nameOfId().getOrDefault(node, node))
              : "[the log of attempt %d is no longer kept%s]"
                  .formatted(number, whyGone(isRemoved, isExpired));
      items.add(
          Resource.of(
              Long.toString(next),
              new LogLineFacts(
                  number,
                  text,
                  task.value(),
                  node,
                  null,
                  isSilent ? LogLineFacts.UNREACHABLE : LogLineFacts.MISSING)));
    }
    return new FeedPage(items, next, !attempt.isOpen());
  }

  private static String whyGone(boolean isRemoved, boolean isExpired) {
    if (isRemoved) {
      return ": its node was removed";
    }
    return isExpired
        ? "; see mycelium.files.retention"
        : ": no node has it; a backup holds no logs, so after a restore copy nodes/NODE/files back";
  }

  /** A node that the fleet has forgotten never answers, so a search is complete without it. */
  private boolean isRemoved(String node) {
    Map<String, String> known = names.get().nameOfId();
    return !known.isEmpty() && !known.containsKey(node);
  }

  private Answer find(TaskId task, Attempt attempt, LogReader.Filter filter) {
    LeaseHolder holder = new LeaseHolder(task, attempt.number());
    NodeId node = attempt.node();
    if (node == null) {
      return sources.reachable().stream()
          .map(any -> ask(any, holder, -1, filter))
          .filter(Answer.Found.class::isInstance)
          .findFirst()
          .orElseGet(Answer.Absent::new);
    }
    TaskFile copy = attempt.copy();
    Answer own = ask(node, holder, copy == null ? -1 : copy.sizeBytes(), filter);
    if (copy == null || own instanceof Answer.Found) {
      return own;
    }
    Answer copied = sources.readCopy(copy.content(), filter);
    return copied instanceof Answer.Absent ? own : copied;
  }

  private Answer ask(NodeId node, LeaseHolder attempt, long sizeBytes, LogReader.Filter filter) {
    Answer answer =
        silent.contains(node) ? new Answer.Silent() : sources.ask(node, attempt, sizeBytes, filter);
    if (answer instanceof Answer.Silent) {
      silent.add(node);
    }
    return answer;
  }
}
