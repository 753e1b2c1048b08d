package io.mycelium.fleet.operator;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/** Describes exceptions for operators, without the names of Java classes. */
public final class OperatorWords {
  private OperatorWords() {}

  /** The message of a refusal, whose causes it may quote. */
  public static String of(Throwable refusal) {
    String message = String.valueOf(refusal.getMessage());
    for (Throwable cause = refusal.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof IOException e) {
        message = message.replace(e.toString(), reason(e));
      }
    }
    return message;
  }

  /** Why a file or a node could not be used: some exceptions say why by their type alone. */
  public static String reason(IOException e) {
    return switch (e) {
      case NoSuchFileException none -> "there is no " + missing(Path.of(none.getFile()));
      case FileAlreadyExistsException there -> there.getFile() + " exists already";
      case AccessDeniedException closed -> "permission denied: " + closed.getFile();
      case NotDirectoryException file -> file.getFile() + " is not a folder";
      case FileSystemException refusal when "Read-only file system".equals(refusal.getReason()) ->
          refusal.getMessage() + " (a systemd unit may need the folder in its ReadWritePaths)";
      case CharacterCodingException binary -> "it is not text";
      case ConnectException none -> "there is no connection";
      default -> e.getMessage() == null ? e.toString() : e.getMessage();
    };
  }

  private static String missing(Path file) {
    Path folder = file.toAbsolutePath().getParent();
    return folder != null && Files.notExists(folder) ? "folder " + folder : "file " + file;
  }
}
