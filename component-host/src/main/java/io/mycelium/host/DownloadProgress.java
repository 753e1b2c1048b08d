package io.mycelium.host;

/**
 * The progress of the download of a component or of one of its dependencies.
 *
 * @param component the name of the component that is being downloaded
 * @param version its version
 * @param doneBytes the bytes that are verified and on disk
 * @param totalBytes the size of its bundle
 */
public record DownloadProgress(String component, String version, long doneBytes, long totalBytes) {}
