package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.runtime.AttemptListener;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.NodeFacilities;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes a component's lines to the application's SLF4J, under {@code component.NAME}. */
record ComponentLogger(Logger logger) implements NodeFacilities.LogSink, AttemptListener {
  ComponentLogger(ComponentId component) {
    this(LoggerFactory.getLogger("component." + component));
  }

  @Override
  public void line(NodeFacilities.Level level, String line) {
    switch (level) {
      case DEBUG -> logger.debug("{}", line);
      case INFO -> logger.info("{}", line);
      case WARN -> logger.warn("{}", line);
      case ERROR -> logger.error("{}", line);
    }
  }

  @Override
  public void tell(AttemptUpdate update) {
    if (update instanceof AttemptUpdate.Line(String text)) {
      logger.info("{}", text);
    }
  }

  /** The JDK's loggers are the application's. */
  @Override
  public boolean takesJdkRecords() {
    return false;
  }
}
