package io.mycelium.node.api;

import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import java.util.List;

/** The extensions of components, and the rows of their tables. Calls block. */
public interface FleetTables {
  /**
   * Selects rows.
   *
   * @param all whether the rows of ended tasks are included
   * @param row the name of a row or the id of a task; empty for every row
   * @param page only its order, limit and cursor count
   */
  record Query(boolean all, String row, ListQuery page) {
    /** Whether a row of this name is selected. */
    public boolean selects(String name) {
      return row.isEmpty() || row.equalsIgnoreCase(name);
    }
  }

  /** Those of the published components; with {@code bundled}, also the installation's others. */
  List<Resource> extensions(boolean bundled);

  /** A page of a table; throws {@code ApiException} if the component declares no such table. */
  ListPage rows(ComponentId component, String table, Query query);
}
