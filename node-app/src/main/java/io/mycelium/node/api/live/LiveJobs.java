package io.mycelium.node.api.live;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPorts;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.machine.settings.LiveKeys;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.job.ArrivingFiles;
import io.mycelium.node.api.job.ItemReader;
import io.mycelium.node.api.job.JobAdmission;
import io.mycelium.node.api.job.JobEnds;
import io.mycelium.node.api.job.JobOrders;
import io.mycelium.node.api.job.JobOwners;
import io.mycelium.node.api.job.JobPlans;
import io.mycelium.node.api.job.JobQueries;
import io.mycelium.node.api.job.Launches;
import io.mycelium.node.api.job.PlainItems;
import io.mycelium.node.api.job.ScheduleOrders;
import io.mycelium.node.api.job.ScheduleQueries;
import io.mycelium.node.api.job.SharedItems;
import io.mycelium.node.api.node.MoveOrders;
import io.mycelium.node.api.service.ResidentOrders;
import io.mycelium.node.api.task.InputFiles;
import io.mycelium.node.api.task.NeededResidents;
import io.mycelium.node.api.task.PolicyFacts;
import io.mycelium.node.api.task.TaskAdmission;
import io.mycelium.node.api.task.TaskPrerequisites;
import io.mycelium.node.notify.Notifier;
import io.mycelium.node.notify.Webhooks;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalReader;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Makes the ports of jobs and schedules, for the API and for their entities. */
public final class LiveJobs {
  private final NodeContext context;
  private final Supplier<Readiness> started;
  private final JobPlans plans;
  private final Launches launches;
  private final ScheduleQueries schedules;

  /** Launches nothing until {@code started} is ready, just as the API takes no request. */
  public LiveJobs(
      NodeContext context,
      LiveFleet fleet,
      PolicyGate policy,
      FleetFiles files,
      Supplier<Readiness> started,
      Webhooks webhooks) {
    this.context = context;
    this.started = started;
    JournalReader journal = context.journal();
    EntityClient asking = new EntityClient(context.entities(), journal);
    VersionGate gate = fleet.gate();
    ResidentOrders residents = new ResidentOrders(asking, context.registry());
    JobAdmission admission =
        new JobAdmission(
            new TaskAdmission(policy, PolicyFacts.of(context), asking),
            new TaskPrerequisites(asking, new InputFiles(files), gate),
            new NeededResidents(
                new NeededResidents.Residents(
                    residents::describe, residents::list, fleet.commands()::addResident),
                MoveOrders.CLOCK),
            files,
            journal);
    JobQueries jobs = new JobQueries(asking, context);
    this.plans =
        new JobPlans(
            asking,
            journal,
            gate,
            webhooks,
            jobs.keys(),
            context.live().reading(LiveKeys::erasesTasks)::get);
    this.launches = new Launches(asking, admission, jobs, new JobOwners(asking), fleet.shared());
    this.schedules = new ScheduleQueries(asking, journal, InstantSource.system());
  }

  JobOrders jobs() {
    return new JobOrders(plans, launches.admission(), launches.jobs(), launches.shared().recipes());
  }

  Launches launches() {
    return launches;
  }

  ScheduleOrders schedules() {
    return new ScheduleOrders(plans, launches, schedules);
  }

  /** The ends of jobs and runs that name a webhook. */
  public Notifier.Ends ends() {
    return new JobEnds(context.journal(), schedules::webhookOf);
  }

  /** The schedules that name a webhook. Blocks. */
  public List<String> schedulesOf(String webhook) {
    return schedules.names().open().stream()
        .filter(name -> schedules.webhookOf(name).filter(webhook::equals).isPresent())
        .toList();
  }

  /** The launcher of one job's items. */
  JobPorts.Launcher launcher(JobName name) {
    ItemReader reader = new ItemReader(context.journal());
    ArrivingFiles files =
        new ArrivingFiles(name, launches.admission().files(), reader, InstantSource.system());
    SharedItems shared = new SharedItems(name, launches.shared(), launches.owners());
    return new JobPorts.Launcher() {
      private final Map<Submitter, PlainItems> ofRequest = new HashMap<>();

      // An item may have been erased before a retry.
      private synchronized PlainItems items(JobState job) {
        ofRequest.keySet().retainAll(Set.of(job.submitter()));
        return ofRequest.computeIfAbsent(
            job.submitter(), _ -> new PlainItems(job.plan(), reader, plans.keys()));
      }

      @Override
      public CompletableFuture<Launch> launch(JobState job, int item) {
        return inBackground(
            () ->
                files
                    .await(job, item)
                    .orElseGet(
                        () ->
                            job.plan().recipe() == null
                                ? launches.item(name, job, item, items(job))
                                : shared.launch(job, item, items(job))));
      }

      @Override
      public CompletableFuture<Launch> findBatch(JobState job, int item) {
        return inBackground(() -> launches.batch(name, job, item));
      }
    };
  }

  /** Submits a schedule's run unless it exists, and tells its status. */
  CompletableFuture<Launch> launch(ScheduleState schedule, String run) {
    return inBackground(() -> launches.run(schedule, run));
  }

  private CompletableFuture<Launch> inBackground(Supplier<Launch> launch) {
    return CompletableFuture.supplyAsync(
        () -> {
          Readiness node = started.get();
          try {
            return node.ready() ? launch.get() : Launch.delayed(node.reason());
          } catch (UnavailableException e) {
            return Launch.delayed(String.valueOf(e.getMessage()));
          }
        },
        Thread::startVirtualThread);
  }
}
