package io.mycelium.node.content;

import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.routes.JobsApi;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of erasable plans. The record {@code OWNER ID} has the key of the common input, and
 * {@code OWNER ID FIRST} the keys of the page that begins with that item. The random id makes each
 * name new, since a store may refuse a deleted one. Blocks.
 */
public record PlanKeys(KeyRecords records, PageUploads uploads) {
  private static final String JOB = "job:";
  private static final int PAGES_AT_ONCE = 100;

  /** The keys in a store. */
  public static PlanKeys of(KeyRecords records) {
    return new PlanKeys(records, new PageUploads(records, InstantSource.system()));
  }

  /** The beginning of the names of a job's records. */
  public static String owner(JobName job) {
    return JOB + job + " ";
  }

  /** The beginning of the names of the records of all rules that a schedule has had. */
  public static String owner(ScheduleName schedule) {
    return "schedule:" + schedule + " ";
  }

  /** The job in a record's name; empty for any other record. */
  public static Optional<JobName> jobOf(String name) {
    return name.startsWith(JOB)
        ? Optional.of(new JobName(name.substring(JOB.length(), name.indexOf(' '))))
        : Optional.empty();
  }

  /**
   * The erasable form of a plan, whose keys are then durable.
   *
   * @param replaced the plan that the owner has now, whose pages it may name; null for none
   */
  public JobPlan encrypted(String owner, JobPlan plan, @Nullable JobPlan replaced) {
    String name = owner + UUID.randomUUID();
    byte[] key = InputCipher.newKeys(1);
    records.add(name, Base64.getEncoder().encodeToString(key));
    int first = 0;
    for (JobPlan.Page page : plan.pages()) {
      PageKeys keys = uploaded(page).or(() -> in(replaced, page)).orElseThrow(() -> gone(page));
      records.add(name + " " + first, keys.text());
      if (page.encrypted() != null) {
        uploads.taken(page.digest());
      }
      first += page.items();
    }
    return plan.withContent(
        InputCipher.run(key, 0, plan.template().work().input()), plan.pages(), name);
  }

  private Optional<PageKeys> uploaded(JobPlan.Page page) {
    return page.encrypted() == null
        ? Optional.of(PageKeys.ofPlain(page))
        : uploads.find(page.digest());
  }

  private Optional<PageKeys> in(@Nullable JobPlan plan, JobPlan.Page page) {
    return plan == null || !plan.isErasable() || !plan.pages().contains(page)
        ? Optional.empty()
        : page(plan, firstOf(plan, plan.pages().indexOf(page)));
  }

  private static int firstOf(JobPlan plan, int page) {
    return plan.pages().stream().limit(page).mapToInt(JobPlan.Page::items).sum();
  }

  private static ApiException gone(JobPlan.Page page) {
    return new ApiException(
        ApiError.NOT_FOUND,
        "the page of items %s was erased, or was unused for %d hours; store its items again"
            .formatted(page.digest().hex(), PageUploads.UNUSED_LIMIT.toHours()));
  }

  /** The plan of a schedule's run, with its own copy of the keys. May be repeated. */
  public JobPlan forRun(JobName run, JobPlan plan) {
    String source = plan.keys();
    if (source == null) {
      return plan;
    }
    String name = owner(run) + source.substring(source.indexOf(' ') + 1);
    Stream.concat(
            Stream.of(""),
            IntStream.range(0, plan.pages().size()).mapToObj(page -> " " + firstOf(plan, page)))
        .forEach(
            part ->
                records.add(name + part, records.get(source + part).orElseThrow(PlanKeys::erased)));
    return plan.withContent(plan.template().work().input(), plan.pages(), name);
  }

  /** The refusal of work whose input can't be decrypted. */
  public static ApiException erased() {
    return new ApiException(ApiError.CONFLICT, "its input was erased");
  }

  /** The template of a plan with its input decrypted; empty if the plan is erased. */
  public Optional<NetworkTask> template(JobPlan plan) {
    NetworkTask task = plan.template();
    String name = plan.keys();
    return name == null
        ? Optional.of(task)
        : records
            .get(name)
            .map(key -> InputCipher.run(Base64.getDecoder().decode(key), 0, task.work().input()))
            .map(input -> task.with(task.work().withInput(input)));
  }

  /** The keys of the page of an erasable plan that begins with an item; empty if erased. */
  public Optional<PageKeys> page(JobPlan plan, int first) {
    return records.get(plan.keys() + " " + first).map(PageKeys::parse);
  }

  /**
   * A request with the input and the pages as they are stored; empty unless it has the same ones.
   */
  public Optional<JobPlan> repeated(JobPlan asked, JobPlan stored) {
    byte[] input = asked.template().work().input();
    boolean same =
        asked.pages().size() == stored.pages().size()
            && template(stored).filter(is -> Arrays.equals(is.work().input(), input)).isPresent()
            && IntStream.range(0, asked.pages().size())
                .allMatch(page -> hasPage(stored, page, asked.pages().get(page)));
    return same
        ? Optional.of(
            asked.withContent(stored.template().work().input(), stored.pages(), stored.keys()))
        : Optional.empty();
  }

  private boolean hasPage(JobPlan plan, int position, JobPlan.Page asked) {
    JobPlan.Page own = plan.pages().get(position);
    if (own.equals(asked)) {
      return true;
    }
    Optional<PageKeys> keys =
        own.encrypted() == null ? uploaded(own) : page(plan, firstOf(plan, position));
    return keys.isPresent()
        && keys.map(PageKeys::content).equals(uploaded(asked).map(PageKeys::content));
  }

  /** Destroys the plans with these records. May be repeated after a crash. */
  public void destroy(List<String> names) {
    // A plan without the key of its input starts nothing more.
    names.stream().filter(name -> firstIn(name) < 0).forEach(records::delete);
    for (List<String> part :
        names.stream()
            .filter(name -> firstIn(name) >= 0)
            .gather(Gatherers.windowFixed(PAGES_AT_ONCE))
            .toList()) {
      uploads.destroy(
          part.stream().flatMap(name -> records.get(name).stream()).map(PageKeys::parse).toList());
      part.forEach(records::delete);
    }
  }

  /** Of the records of a job, those that have keys of the items from one up to another. */
  public List<String> withItems(List<String> names, int from, int to) {
    return names.stream()
        .filter(name -> firstIn(name) >= 0 && firstIn(name) < to)
        .filter(name -> firstIn(name) + JobsApi.MAX_PAGE_ITEMS > from)
        .filter(
            name ->
                records
                    .get(name)
                    .filter(text -> firstIn(name) + PageKeys.parse(text).items() > from)
                    .isPresent())
        .toList();
  }

  /** Destroys the keys of some items in the records that {@link #withItems} has named. */
  public void destroyItems(List<String> names, int from, int to) {
    for (String name : names) {
      int first = firstIn(name);
      uploads.destroy(records.get(name).map(PageKeys::parse).stream().toList());
      records.change(
          name,
          text -> {
            PageKeys keys = PageKeys.parse(text);
            return keys.without(Math.max(0, from - first), Math.min(keys.items(), to - first))
                .text();
          });
    }
  }

  /** The {@link JobPlan#keys} of the plan to which a record belongs. */
  public static String planOf(String name) {
    return firstIn(name) < 0 ? name : name.substring(0, name.lastIndexOf(' '));
  }

  /** The first item in the name of a page's record; -1 for the record of the common input. */
  private static int firstIn(String name) {
    int last = name.lastIndexOf(' ');
    return last == name.indexOf(' ') ? -1 : Integer.parseInt(name.substring(last + 1));
  }
}
