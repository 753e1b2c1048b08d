package example.renderer;

import example.contract.Page;
import example.contract.Renderer;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import org.commonmark.node.Heading;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.commonmark.renderer.text.TextContentRenderer;

/** Provides the contract with commonmark-java, which is loaded and unloaded with this component. */
public final class CommonMarkRenderer implements Component, Renderer {
  private final Parser parser = Parser.builder().build();
  private final HtmlRenderer html =
      HtmlRenderer.builder().escapeHtml(true).sanitizeUrls(true).build();
  private final TextContentRenderer text = TextContentRenderer.builder().build();

  @Override
  public void start(ComponentContext context) {
    context.services().offer(Renderer.class, this);
  }

  @Override
  public Page render(String markdown) {
    Node document = parser.parse(markdown);
    return new Page(title(document), html.render(document));
  }

  private String title(Node document) {
    for (Node block = document.getFirstChild(); block != null; block = block.getNext()) {
      if (block instanceof Heading) {
        return text.render(block).strip();
      }
    }
    return "";
  }

  @Override
  public byte[] run(TaskContext task) {
    throw new IllegalArgumentException("renderer has no operations; call its contract");
  }
}
