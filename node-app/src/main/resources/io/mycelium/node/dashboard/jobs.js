// Jobs with their items.
import { action } from './actions.js';
import { path, withQuery } from './api.js';
import { count, named, plural } from './format.js';
import { route } from './route.js';
import { scheduleTable } from './schedules.js';
import { factsOf, need, redraw, watch } from './store.js';
import { badge, componentLink, el, empty, facts, filter, header, jobLink, meter, none, pager, section, table, taskLink, when, whyLink } from './ui.js';
import { summaries } from './usage.js';

const PAGE = 50;

const states = (...names) => el('.filters', filter('state', names.map((name) => [name, name])));
const progress = (job) => [meter((job.succeeded + job.failed) / job.items, job.failed ? 'bad' : 'good'),
  ` ${job.succeeded} of ${job.items} succeeded`, job.failed > 0 && `, ${job.failed} failed`];

const JOB_COLUMNS = [
  ['Job', (is) => jobLink(is.job), 'id'],
  ['State', (is) => badge(is.state)],
  ['Component', (is) => componentLink(is.component)],
  ['Progress', progress],
  ['Submitted', (is) => when(is.submitted), 'nowrap'],
  ['', (is) => whyLink('jobs', is.job), 'right'],
];

/** The tasks of the failed items that have been on the screen. */
const seen = new Set();
const observer = new IntersectionObserver((entries) => {
  entries.filter((entry) => entry.isIntersecting).forEach((entry) => seen.add(entry.target.dataset.task));
  redraw();
});
const observe = (element) => {
  if (element) observer.observe(element);
};

/** A job keeps the first line of ten reasons, so each item's task is asked once it is shown. */
export function itemReason(item) {
  if (item.state !== 'failed') {
    return named(item.reason);
  }
  const { data, error } = seen.has(item.task) ? watch(path`/v1/tasks/${item.task}`, { every: 30_000 }) : {};
  const whole = data && (data.facts.message ?? data.facts.reason);
  const text = (data?.facts.code === 'archived' && item.reason) || whole || item.reason || error?.message || 'Loading…';
  return el('pre.reason', { 'data-task': item.task, ref: observe }, named(text, String));
}

function jobActions({ job, state, items, succeeded }) {
  const order = (verb) => path`/v1/jobs/${job}/${verb}`;
  if (state === 'running') {
    return action({
      label: 'Cancel job', danger: true, path: order('cancel'), done: `Job ${job} is told to stop.`,
      question: `Cancel job ${job}?`, effect: 'Its running items are stopped, and no others start. The results so far stay.',
    });
  }
  return ['failed', 'cancelled'].includes(state) && action({
    label: 'Retry job', path: order('retry'), done: `Job ${job} runs again.`,
    question: `Retry job ${job}?`, effect: `This runs the ${plural(items - succeeded, 'item')} without a success.`,
  });
}

const ITEM_COLUMNS = [
  ['Item', (is) => is.item, 'id'],
  ['State', (is) => badge(is.state)],
  ['Task', (is) => (is.state === 'waiting' ? none() : taskLink(is.task)), 'nowrap'],
  ['Reason', itemReason, 'prose'],
];

export function jobsView() {
  const { state, cursor } = route.query;
  const [jobs, schedules] = need(
    watch(withQuery('/v1/jobs', { order: 'newest', limit: PAGE, state, cursor }), { every: 3000, slot: 'jobs' }),
    watch('/v1/schedules', { every: 5000 }));
  return [
    header('Jobs', 'One task for each item, now or on a schedule'),
    states('running', 'succeeded', 'failed', 'cancelled'),
    table(factsOf(jobs), (is) => is.job, JOB_COLUMNS, state ? empty('No job matches') : empty('No jobs', 'mycelium run --each starts one.')),
    pager(jobs),
    section('Schedules', scheduleTable(schedules)),
  ];
}

export function jobView(name) {
  const { state, cursor } = route.query;
  const [{ facts: job }, items] = need(watch(path`/v1/jobs/${name}`),
    watch(withQuery(path`/v1/jobs/${name}/items`, { state, cursor }), { every: 3000, slot: `items of ${name}` }));
  const usage = watch(path`/v1/jobs/${name}/usage`, { every: 3000 }).data;
  return [
    header(job.job, badge(job.state), whyLink('jobs', job.job), jobActions(job)),
    facts(['Component', componentLink(job.component)], ['Operation', job.operation], ['Progress', progress(job)],
      ['Running', `${job.unplaced ? 0 : job.running} of at most ${job.parallel}`], ['Submitted', when(job.submitted)],
      ['Principal', job.principal], ['Reused', job.reused >= 0 && `${count(job.reused)} of ${plural(job.items, 'item')}`],
      ['Reuse does not compare', job['left-out'] && [...job['left-out'], 'its state folder', 'software of the node'].join(', ')],
      ['Reason', named(job.reason)], ['Warnings', job.warnings?.join('. ')]),
    section('Items', states('waiting', 'running', 'succeeded', 'failed'),
      table(factsOf(items), (is) => `${is.item} ${is.task}`, ITEM_COLUMNS, empty('No such items')), pager(items)),
    usage && summaries('Job', [{ ...usage, facts: { ...usage.facts, reused: job.reused } }]),
  ];
}
