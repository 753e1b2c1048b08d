package io.mycelium.distribution.source.access;

import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.helpers.DefaultHandler;

/** The {@code <server>} entries of Maven's {@code settings.xml}. */
final class MavenSettings {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{env\\.([^}]+)}");

  /** Maven allows a remark around the braces, and Maven 4 puts attributes into them. */
  private static final Pattern ENCRYPTED =
      Pattern.compile("(?<![\\\\$])\\{(\\[[^]]*])?[A-Za-z0-9+/]{20,}={0,2}}");

  private final Path file;
  private final Element root;
  private final Environment environment;

  @SuppressWarnings("UnusedException") // The parser's message can quote a secret.
  MavenSettings(Path file, String text, Environment environment) {
    this.file = file;
    this.environment = environment;
    try {
      DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
      factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
      DocumentBuilder parser = factory.newDocumentBuilder();
      parser.setErrorHandler(new DefaultHandler());
      this.root = parser.parse(new InputSource(new StringReader(text))).getDocumentElement();
    } catch (SAXParseException e) {
      throw new IllegalArgumentException(
          "line %d of %s is not valid XML; write & as &amp; and < as &lt;, and use no DOCTYPE"
              .formatted(e.getLineNumber(), file));
    } catch (ParserConfigurationException | SAXException | IOException e) {
      throw new IllegalArgumentException("%s can't be parsed: %s".formatted(file, e), e);
    }
  }

  /**
   * The credentials of a server.
   *
   * @param id if null, that of a repository or mirror with this address, or else the host's name
   */
  Credentials of(URI address, @Nullable String id) {
    List<Element> servers =
        children(root, "servers").flatMap(all -> children(all, "server")).toList();
    Element server =
        (id == null ? idsOf(address) : Stream.of(id))
            .flatMap(wanted -> servers.stream().filter(each -> text(each, "id").equals(wanted)))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "%s has no server for %s; set 'server' (--server) to one of %s"
                            .formatted(
                                file,
                                id == null ? Addresses.shown(address) : "the id '" + id + "'",
                                servers.stream().map(each -> text(each, "id")).toList())));
    String password = value(server, "password");
    if (password.isEmpty() || ENCRYPTED.matcher(text(server, "password")).find()) {
      throw new IllegalArgumentException(
          "the <password> of server '%s' in %s is %s; write it in plain text or as ${env.NAME}"
              .formatted(text(server, "id"), file, password.isEmpty() ? "missing" : "encrypted"));
    }
    return new Credentials(value(server, "username"), password);
  }

  private Stream<String> idsOf(URI address) {
    String wanted = folder(Addresses.shown(address));
    Stream<String> repositories =
        Stream.of("repository", "mirror")
            .flatMap(name -> elements(root.getElementsByTagName(name)))
            .filter(each -> wanted.startsWith(folder(text(each, "url"))))
            .sorted((a, b) -> text(b, "url").length() - text(a, "url").length())
            .map(each -> text(each, "id"));
    return Stream.concat(repositories, Stream.ofNullable(address.getHost()));
  }

  private static String folder(String url) {
    return url.toLowerCase(Locale.ROOT) + (url.endsWith("/") ? "" : "/");
  }

  private String value(Element server, String name) {
    return VARIABLE
        .matcher(text(server, name))
        .replaceAll(found -> Matcher.quoteReplacement(variable(found.group(1))));
  }

  private String variable(String name) {
    return environment
        .find(name)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "%s uses the environment variable %s, which is not set".formatted(file, name)));
  }

  private static String text(Element parent, String name) {
    return children(parent, name).map(Node::getTextContent).findFirst().orElse("").strip();
  }

  private static Stream<Element> children(Element parent, String name) {
    return elements(parent.getChildNodes()).filter(child -> child.getTagName().equals(name));
  }

  private static Stream<Element> elements(NodeList nodes) {
    return IntStream.range(0, nodes.getLength())
        .mapToObj(nodes::item)
        .filter(Element.class::isInstance)
        .map(Element.class::cast);
  }
}
