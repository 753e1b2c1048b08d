// The steps of a task that has some: their graph, and the items of the chosen step.
import { path, withQuery } from './api.js';
import { count, groups, named, plural } from './format.js';
import { layOut } from './graph.js';
import { itemReason } from './jobs.js';
import { route, setQuery } from './route.js';
import { factsOf, watch } from './store.js';
import { hasEnded } from './tasks.js';
import { badge, commas, el, empty, facts, filter, link, loading, meter, none, notice, pager, section, table, taskLink, tone } from './ui.js';
import { summaries, timeLine } from './usage.js';

const ITEM_STATES = ['failed', 'running', 'ran', 'reused'];
/** With more steps, the boxes are lower and leave the reason to their tooltips. */
const MAX_DETAILED = 12;

/**
 * Polls while the task is open, unless the node refuses. The fragment is not sent; it makes the
 * store ask again when the task changes, and so once more after its end.
 */
const follow = (task, address, slot) => watch(`${address}#${task.state}-${task.attempt}`,
  { slot, every: (data) => (data && (!hasEnded(task) || factsOf(data).some((each) => each.unread > 0)) ? 2000 : Infinity) });

function counts(step) {
  const parts = ITEM_STATES.filter((state) => step[state] > 0).map((state) => `${count(step[state])} ${state}`);
  const total = plural(step.items, 'item');
  return parts.length > 0 ? `${parts.join(', ')} of ${total}` : step.items > 0 ? total : 'No items';
}

function choose(step) {
  setQuery({ step: step.step, state: step.failed > 0 ? 'failed' : '' });
  // This runs after the drawing that setQuery has scheduled.
  setTimeout(() => document.querySelector('.step-items h2')?.focus());
}

function closeItems() {
  document.querySelector('.step[aria-pressed="true"]').focus();
  setQuery({ step: '', state: '' });
}

function reveal(element) {
  // The element is in the document only after this drawing.
  queueMicrotask(() => element?.scrollIntoView({ block: 'nearest', inline: 'nearest' }));
}

function box({ step, left, top, width, height }, chosen, detailed) {
  const reason = named(step.reason);
  return el('button.step', {
    key: step.step, class: step.failed > 0 ? 'bad' : tone(step.state), 'data-step': step.step, 'aria-pressed': step === chosen,
    title: [step.step, counts(step), reason].join('\n').trim(), ref: step === chosen ? reveal : undefined, onClick: () => choose(step),
    style: { left: `${left}px`, top: `${top}px`, width: `${width}px`, height: `${height}px` },
  },
  el('span.title', el('strong', step.step), badge(step.state)),
  detailed && meter((step.ran + step.reused + step.failed) / step.items, step.failed > 0 ? 'bad' : 'good'),
  el('span.counts', counts(step)),
  detailed && reason && el('span.muted', reason),
  step.needs.length > 0 && el('span.muted.needs', `Needs ${step.needs.join(', ')}`));
}

function graph(steps, chosen) {
  const detailed = steps.length <= MAX_DETAILED;
  const { boxes, edges, width, height } = layOut(steps, detailed ? 112 : 64);
  const lines = (selector, some) => el(selector, { d: some.map((edge) => edge.line).join('') });
  return el('.card.graph', { role: 'group', 'aria-label': 'Steps' },
    el('', { style: { width: `${width}px`, height: `${height}px` } },
      el('svg', { width, height, 'aria-hidden': true },
        lines('path', edges), lines('path.chosen', edges.filter(({ from, to }) => from === chosen || to === chosen))),
      boxes.map((each) => box(each, chosen, detailed))));
}

const itemColumns = (task) => [
  ['Item', (is) => is.item || none(), 'item'],
  // A run that is stopped at once does not record the ends of its items.
  ['State', (is) => badge(is.state === 'running' && hasEnded(task) ? 'was-running' : is.state)],
  ['Task', (is) => (is.task ? taskLink(is.task) : none()), 'nowrap'],
  ['Reason', (is) => (is.task ? itemReason({ reason: '', ...is }) : 'Its task was refused.'), 'prose'],
  ['', (is) => is.task && el('a.why', { href: path`#/tasks/${is.task}?show=log`, 'aria-label': `Log of ${is.item || is.task}` }, 'Log'), 'right'],
];

function items(task, step, steps) {
  const { state, cursor } = route.query;
  const address = path`/v1/tasks/${task.task}/steps/${step.step}`;
  const { data, error, outdated, loaded } = follow(task, withQuery(address, { state, cursor }), address);
  const needs = steps.filter((other) => step.needs.includes(other.step));
  return el('section.step-items', { key: step.step },
    el('header', el('h2', { tabIndex: -1 }, `Step ${step.step}`, badge(step.state)), el('button.quiet', { onClick: closeItems }, 'Close')),
    facts(['Items', counts(step)], ['Release', step.release], ['Operation', step.operation],
      ['Needs', needs.length > 0 && commas(needs.map((other) => link(withQuery(route.base, { step: other.step }), other.step)))],
      ['Reason', named(step.reason)]),
    el('.filters', filter('state', ITEM_STATES.map((each) => [each, `${each} (${count(step[each])})`]))),
    !data && (error ? notice('bad', error.message) : loading()),
    data && el('', { key: loaded.split('#')[0], 'aria-busy': outdated },
      table(factsOf(data), (is) => `${is.item} ${is.task}`, itemColumns(task), empty(state ? 'No such items' : 'No item has started'))),
    data && pager(data));
}

function usageOf(task, steps) {
  const address = path`/v1/tasks/${task.task}/usage`;
  const usages = follow(task, address, address).data?.items ?? [];
  return [timeLine(usages, steps), summaries('Step', usages)];
}

/** Nothing if the task has no steps, or if the node does not show them. */
export function stepsOf(task) {
  const address = path`/v1/tasks/${task.task}/steps`;
  const steps = factsOf(follow(task, address, address).data);
  const chosen = steps.find(({ step }) => step === route.query.step);
  const states = [...groups(steps, (step) => step.state)].map(([state, some]) => `${some.length} ${state}`);
  const failed = steps.filter((step) => step.failed > 0 || step.state === 'failed');
  return steps.length > 0 && [
    section(['Steps', el('span.muted', states.join(', '))],
      failed.length > 0 && el('.filters.failures', 'Failures in', failed.map((step) => el('button.danger', { onClick: () => choose(step) }, step.step))),
      graph(steps, chosen)),
    chosen && items(task, chosen, steps),
    usageOf(task, steps),
  ];
}
