package io.mycelium.actors.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.FailureCode;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the input, the result and the failure messages of an erasable task with AES-256-CTR.
 * Each counter starts at an HMAC of the plain text. So no randomness is needed, a repeated
 * submission gives the same event, and an input keeps its length.
 */
public final class TaskCipher {
  /** The length of a task's key: one half encrypts, the other derives the counters. */
  public static final int KEY_BYTES = 64;

  private static final int COUNTER_BYTES = 16;
  private static final String MARK = "\nciphertext:";

  private final byte[] key;

  /** The counter of the input, and then a value that identifies the key. */
  private final byte[] header;

  private TaskCipher(byte[] key, byte[] header) {
    this.key = key;
    this.header = header;
  }

  /** The cipher of a task with this input. */
  public static TaskCipher of(byte[] key, Work work) {
    return new TaskCipher(
        key, joined(mac(key, "input", work.input()), mac(key, "key", new byte[0])));
  }

  /** The cipher for the header in a submission; empty for another key. */
  public static Optional<TaskCipher> of(byte[] key, byte[] header) {
    return key.length == KEY_BYTES
            && MessageDigest.isEqual(tail(header), mac(key, "key", new byte[0]))
        ? Optional.of(new TaskCipher(key, header))
        : Optional.empty();
  }

  /** The submission, whose digest lets nobody without the key test a guess of the input. */
  public TaskEvent.Submitted submitted(TaskId task, NetworkTask plain, Cause cause) {
    NetworkTask body = plain.with(plain.work().withInput(input(plain.work().input())));
    return new TaskEvent.Submitted(
        task, body, Digest.of(joined(header, BodyDigest.of(body).bytes())), cause, header);
  }

  /** Encrypts or decrypts the input. */
  byte[] input(byte[] bytes) {
    return run(header, bytes);
  }

  /**
   * An event that a runner's report has caused, as it is stored. Without a key, the content is
   * dropped.
   */
  public static TaskEvent encrypted(TaskEvent event, Optional<TaskCipher> cipher) {
    return switch (event) {
      case TaskEvent.Succeeded(long attempt, byte[] result, var files, var usage) ->
          cipher
              .<TaskEvent>map(
                  is -> new TaskEvent.Succeeded(attempt, is.encrypt(result), files, usage))
              .orElseGet(
                  () ->
                      new TaskEvent.Failed(
                              attempt,
                              FailureCode.marked("key-missing", "the task's key is gone"),
                              files)
                          .with(usage));
      case TaskEvent.AttemptLost lost ->
          new TaskEvent.AttemptLost(
              lost.attempt(), "its worker lacks a module of the JDK", lost.orderly());
      case TaskEvent.StaleRefused stale ->
          new TaskEvent.StaleRefused(
              stale.attempt(), stale.known(), stale.what().replaceFirst("(?s):.*", ""));
      default ->
          withReason(
              event,
              (code, reason) ->
                  FailureCode.marked(
                          TaskFailure.of(code, reason).code(), "its message is encrypted")
                      + cipher
                          .map(
                              is ->
                                  MARK
                                      + Base64.getEncoder()
                                          .encodeToString(is.encrypt(reason.getBytes(UTF_8))))
                          .orElse(""));
    };
  }

  /** A stored event without the ciphertext in its reason, for display. */
  public static TaskEvent withoutMessage(TaskEvent event) {
    return withReason(event, (_, reason) -> withoutMessage(reason));
  }

  private static String withoutMessage(String reason) {
    int mark = reason.indexOf(MARK);
    return mark < 0 ? reason : reason.substring(0, mark);
  }

  @FunctionalInterface
  private interface NewReason {
    String of(@Nullable String code, String reason);
  }

  private static TaskEvent withReason(TaskEvent event, NewReason change) {
    return switch (event) {
      case TaskEvent.Failed(
              long attempt,
              String reason,
              var files,
              var code,
              var givenUp,
              var usage) ->
          new TaskEvent.Failed(attempt, change.of(code, reason), files, code, givenUp, usage);
      case TaskEvent.Cancelled(long attempt, String reason, var files, var givenUp, var usage) ->
          new TaskEvent.Cancelled(
              attempt,
              change.of(FailureCode.OPERATION_FAILED.text(), reason),
              files,
              givenUp,
              usage);
      case TaskEvent.AttemptFailed(
              long attempt,
              String reason,
              int retry,
              var backoff,
              var code,
              var givenUp,
              var usage) ->
          new TaskEvent.AttemptFailed(
              attempt, change.of(code, reason), retry, backoff, code, givenUp, usage);
      default -> event;
    };
  }

  /** The description of an erasable task with its content, or without it if the key is gone. */
  public static TaskReply.Description decrypted(
      TaskReply.Description task, Optional<TaskCipher> cipher, TaskReply.Content withoutKey) {
    Work work = task.body().work();
    if (cipher.isEmpty()) {
      return task.with(
          work.withInput(new byte[0]), withoutMessage(task.detail()), null, withoutKey);
    }
    byte[] result = task.result();
    return task.with(
        work.withInput(cipher.get().input(work.input())),
        cipher.get().message(task.detail()),
        result == null ? null : cipher.get().decrypt(result),
        TaskReply.Content.ERASABLE);
  }

  private String message(String reason) {
    int mark = reason.indexOf(MARK);
    String text = reason.substring(mark < 0 ? 0 : mark + MARK.length());
    try {
      byte[] stored = mark < 0 ? new byte[0] : Base64.getDecoder().decode(text);
      return stored.length < COUNTER_BYTES ? reason : new String(decrypt(stored), UTF_8);
    } catch (IllegalArgumentException ofAComponent) {
      return reason;
    }
  }

  private byte[] encrypt(byte[] plain) {
    byte[] counter = mac(key, "outcome", plain);
    return joined(counter, run(counter, plain));
  }

  private byte[] decrypt(byte[] stored) {
    return run(stored, tail(stored));
  }

  /** The counter is the beginning of {@code start}. */
  private byte[] run(byte[] start, byte[] bytes) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(
          Cipher.ENCRYPT_MODE,
          new SecretKeySpec(key, 0, KEY_BYTES / 2, "AES"),
          new IvParameterSpec(start, 0, COUNTER_BYTES));
      return cipher.doFinal(bytes);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java has no AES-CTR", e);
    }
  }

  private static byte[] mac(byte[] key, String purpose, byte[] bytes) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, KEY_BYTES / 2, KEY_BYTES / 2, "HmacSHA256"));
      mac.update((purpose + "\0").getBytes(UTF_8));
      return Arrays.copyOf(mac.doFinal(bytes), COUNTER_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java has no HMAC-SHA256", e);
    }
  }

  private static byte[] tail(byte[] bytes) {
    return Arrays.copyOfRange(bytes, Math.min(COUNTER_BYTES, bytes.length), bytes.length);
  }

  private static byte[] joined(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }
}
