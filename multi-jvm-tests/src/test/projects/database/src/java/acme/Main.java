package acme;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import org.slf4j.LoggerFactory;

/** Lets SQLite change a text to upper case. */
public final class Main implements Component {
  private final ObjectMapper json = new ObjectMapper();

  record Message(String text) {}

  @Override
  public void start(ComponentContext context) {}

  @Override
  public byte[] run(TaskContext task) throws Exception {
    LoggerFactory.getLogger(Main.class).warn("shouting through {}", "SLF4J");
    try (Connection database = DriverManager.getConnection("jdbc:sqlite::memory:");
        PreparedStatement query = database.prepareStatement("select upper(?)")) {
      query.setString(1, json.readValue(task.input(), Message.class).text());
      ResultSet row = query.executeQuery();
      row.next();
      return json.writeValueAsBytes(new Message(row.getString(1)));
    }
  }
}
