package io.mycelium.node.api.actors;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPorts;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.notify.Notifier;
import io.mycelium.node.notify.Webhooks;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalReader;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Makes the ports of jobs and schedules, for the API and for their entities. */
public final class LiveJobs {
  private final NodeContext context;
  private final Supplier<Readiness> started;
  private final JobPlans plans;
  private final Launches launches;
  private final ScheduleQueries schedules;

  /** Nothing is launched unless {@code started} is ready, as no request of the API is taken. */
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
            new TaskPrerequisites(asking, new InputFiles(files, gate)),
            new NeededResidents(
                new NeededResidents.Residents(
                    residents::describe, residents::list, fleet.commands()::addResident),
                MoveOrders.CLOCK),
            files,
            journal);
    this.plans = new JobPlans(asking, journal, gate, webhooks);
    this.launches =
        new Launches(
            asking,
            admission,
            new JobQueries(asking, journal),
            new JobOwners(asking),
            fleet.shared());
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
      @Override
      public CompletableFuture<Launch> launch(JobState job, int item) {
        return inBackground(
            () ->
                files
                    .await(job, Set.of(item))
                    .orElseGet(
                        () ->
                            job.plan().recipe() == null
                                ? launches.item(name, job, item, reader)
                                : shared.launch(job, reader.item(job.plan(), item))));
      }

      @Override
      public CompletableFuture<Launch> launchBatch(JobState job, int item) {
        return inBackground(
            () -> {
              SortedMap<Integer, ItemPage.Item> open = reader.openOfBatch(job, item);
              return files
                  .await(job, open.keySet())
                  .orElseGet(() -> launches.batch(name, job, open));
            });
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
