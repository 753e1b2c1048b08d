package example.contract;

/**
 * A rendered document.
 *
 * @param title the text of its first heading; empty if it has none
 * @param html the whole document
 */
public record Page(String title, String html) {}
