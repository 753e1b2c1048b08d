package example.contract;

/** Turns Markdown into HTML. Each caller has its own copy of this interface. */
public interface Renderer {
  /** Renders one document. */
  Page render(String markdown);
}
