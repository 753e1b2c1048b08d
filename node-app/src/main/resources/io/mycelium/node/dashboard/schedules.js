// Schedules, and one with its runs.
import { path } from './api.js';
import { localTime, named, plural } from './format.js';
import { factsOf, need, watch } from './store.js';
import { badge, commas, componentLink, el, empty, facts, header, jobLink, none, scheduleLink, section, table, taskLink, whyLink } from './ui.js';

/** A run that was skipped or is queued has no task or job. */
const runLink = ({ items }, { run, state }) => (['skipped', 'queued'].includes(state) ? run : (items > 0 ? jobLink : taskLink)(run));

/** A schedule counts a run as running from its submission, so its task or job says whether it waits. */
function current(schedule, run) {
  if (run.state !== 'running') {
    return run;
  }
  const work = watch(schedule.items > 0 ? path`/v1/jobs/${run.run}` : path`/v1/tasks/${run.run}`, { every: 5000 }).data?.facts;
  const waits = work && (work.unplaced || work.state === 'submitted');
  return waits ? { ...run, state: 'waiting', reason: work.reason } : run;
}

/** The open run if there is one, since the runs that it causes to be skipped come before it. */
const latest = (schedule) => schedule.runs.length > 0 && current(schedule, schedule.runs.at(-1));

function lastRun(schedule) {
  const run = latest(schedule);
  const skipped = schedule.runs.filter((each) => each.state === 'skipped').length;
  return run ? [badge(run.state), ' ', runLink(schedule, run), skipped > 0 && el('.note', `${plural(skipped, 'recent run')} skipped`)] : none();
}

export const scheduleTable = (schedules) => table(factsOf(schedules), (is) => is.schedule, [
  ['Schedule', (is) => scheduleLink(is.schedule), 'id'],
  ['State', (is) => badge(is.state)],
  ['Component', (is) => componentLink(is.component)],
  ['Times', (is) => [el('code', is.cron), ` ${is['time-zone']}`]],
  ['Next', (is) => (is.next ? localTime(is.next) : none()), 'nowrap'],
  ['Last run', lastRun],
  ['Reason', (is) => named(is.reason || latest(is).reason || ''), 'detail'],
  ['', (is) => whyLink('schedules', is.schedule), 'right'],
], empty('No schedules', 'mycelium schedule add adds one.'));

export function scheduleView(name) {
  const [{ facts: schedule }] = need(watch(path`/v1/schedules/${name}`, { every: 3000 }));
  const runs = schedule.runs.map((run) => current(schedule, run)).toReversed();
  return [
    header(schedule.schedule, badge(schedule.state), whyLink('schedules', schedule.schedule)),
    facts(['Component', componentLink(schedule.component)], ['Operation', schedule.operation],
      ['Times', [el('code', schedule.cron), ` ${schedule['time-zone']}`]], ['Items of a run', schedule.items > 0 && schedule.items],
      ['Next', commas(schedule['next-times'].slice(0, 2).map(localTime))], ['While a run is open', schedule.overlap],
      ['Principal', schedule.principal], ['Reason', named(schedule.reason)]),
    section('Latest runs', table(runs, (is) => is.run, [
      ['Run', (is) => runLink(schedule, is), 'nowrap'],
      ['State', (is) => badge(is.state)],
      ['Reason', (is) => named(is.reason), 'prose'],
    ], empty('No runs yet'))),
  ];
}
