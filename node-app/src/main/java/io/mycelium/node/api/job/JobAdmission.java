package io.mycelium.node.api.job;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.extension.Extensions;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.erasure.NamedFiles;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.node.api.entity.KnownLog;
import io.mycelium.node.api.task.InputFiles;
import io.mycelium.node.api.task.NeededResidents;
import io.mycelium.node.api.task.TaskAdmission;
import io.mycelium.node.api.task.TaskPrerequisites;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Gatherers;

/** Checks a plan as a single task is checked. Calls block, and throw their refusals. */
public record JobAdmission(
    TaskAdmission policy,
    TaskPrerequisites prerequisites,
    NeededResidents residents,
    FleetFiles files,
    JournalReader journal) {
  public static final String NO_BATCH =
      "the option batch is only for jobs (--each, --each-line or --each-row) of programs, without on-cut-off; leave it out";

  /**
   * Checks the release, the node and the policy, and renews the files of the wanted items.
   *
   * @param first the id of the first task, by which the policy judges the request
   * @return the plan with the range of versions that its tasks get
   */
  JobPlan checked(TaskId first, JobPlan plan, Submitter by, IntPredicate wanted) {
    JobPlan allowed = allowed(first, plan, by);
    NetworkTask template = allowed.template();
    requireFitForBatches(allowed);
    prerequisites.refusalOfNode(template.work()).ifPresent(Outcome::orThrow);

    prerequisites.refusal(first, template.work()).ifPresent(Outcome::orThrow);
    NamedFiles.ofItems(plan, wanted, new ItemReader(journal)::page)
        .gather(Gatherers.windowFixed(JobsApi.MAX_PAGE_ITEMS))
        .forEach(this::keep);
    return allowed;
  }

  /** The same, and adds the residents that the tasks need. */
  JobPlan admit(TaskId first, JobPlan plan, Submitter by, IntPredicate wanted) {
    JobPlan allowed = checked(first, plan, by, wanted);
    NetworkTask template = allowed.template();
    Extensions.of(registry().log(), template.loads().getFirst().component())
        .flatMap(
            extension -> residents.ensure(extension, template.work().operation(), principal(by)))
        .ifPresent(Outcome::orThrow);
    return allowed;
  }

  /** Checks only the release and the policy. */
  JobPlan allowed(TaskId first, JobPlan plan, Submitter by) {
    NetworkTask template = released(plan.template());
    requireAllowed(first, template, by);
    return plan.with(template);
  }

  private void requireFitForBatches(JobPlan plan) {
    NetworkTask.Need need = plan.template().loads().getFirst();
    if (plan.batch() > 1
        && (plan.pages().isEmpty()
            || !(plan.template().work().onCutOff() instanceof Work.OnCutOff.Stop)
            || policy.facts().releases(need).noneMatch(release -> release.traits().program()))) {
      throw new IllegalArgumentException(NO_BATCH);
    }
  }

  void requireAllowed(TaskId task, NetworkTask body, Submitter by) {
    policy.refusal(task, body, principal(by)).ifPresent(Outcome::orThrow);
  }

  /** The task with its range of versions; refused if the whole release log has none for it. */
  NetworkTask released(NetworkTask body) {
    NetworkTask.Need need = body.loads().getFirst();
    if (range(need).isEmpty() && !KnownLog.await(registry(), policy.asking())) {
      throw new ApiException(
          ApiError.UNAVAILABLE, "this node is behind with the release log; try again");
    }
    VersionRange range =
        range(need)
            .orElseThrow(
                () ->
                    new ApiException(
                        ApiError.NOT_FOUND,
                        "component %s has no release in %s; %s"
                            .formatted(
                                need.component(),
                                need.range(),
                                registry()
                                    .whyNone(need.component(), need.range())
                                    .orElse("'mycelium get releases' lists them"))));
    return new NetworkTask.RunComponent(need.component(), range, body.work());
  }

  private Optional<VersionRange> range(NetworkTask.Need need) {
    VersionRange range =
        ComponentVersionRegistry.of(registry().log()).rangeForTask(need.component(), need.range());
    return registry().resolve(need.component(), range).map(_ -> range);
  }

  private void keep(List<TaskFile> inputs) {
    try {
      files.keepAll(TaskFile.contents(inputs));
    } catch (FileStoreException e) {
      InputFiles.refused(e, inputs).orThrow();
    }
  }

  private ComponentRegistry registry() {
    return policy.facts().registry();
  }

  private static Principal principal(Submitter by) {
    return new Principal(by.name(), Role.valueOf(by.role()));
  }
}
