package io.mycelium.runtime.library;

import io.mycelium.api.ComponentLog;
import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.NodeFacilities.Level;
import io.mycelium.runtime.NodeFacilities.LogSink;
import io.mycelium.runtime.context.CurrentTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the lines of logging frameworks to the current task's log, or else to the component's. */
record LibraryLog(LogSink component) {
  void write(Level level, String line, @Nullable Throwable thrown) {
    String text = thrown == null ? line : line + "\n" + FailureText.full(thrown);
    Consumer<String> task = CurrentTask.log();
    if (task == null) {
      component.line(level, FailureText.cut(text, ComponentLog.MAX_LINE_LENGTH));
    } else {
      task.accept(level + " " + text);
    }
  }
}
