// The list of tasks. The node filters and pages it, so its length does not matter here.
import { action, mayAct } from './actions.js';
import { path, withQuery } from './api.js';
import { charts } from './charts.js';
import { byText, capital, count, duration, headline, localTime, nodeName, now, plural, sum } from './format.js';
import { changed, route, setQuery } from './route.js';
import { factsOf, need, redraw, watch } from './store.js';
import { badge, componentLink, el, empty, filter, header, link, meter, nodeLink, notice, searchBox, table, taskLink, when, whyLink } from './ui.js';

const STATES = ['submitted', 'placed', 'running', 'cancelling', 'succeeded', 'failed', 'cancelled'];
const PERIODS = [['-15m', 'Last 15 minutes'], ['-1h', 'Last hour'], ['-24h', 'Last 24 hours'], ['-7d', 'Last 7 days']];
const selected = new Set();

export const hasEnded = (task) => ['succeeded', 'failed', 'cancelled'].includes(task.state);

/** The parameters of a page of tasks, from the address. */
export function taskQuery(limit) {
  const { search, state, component, node, since, cursor } = route.query;
  return { search, state, component, node, since, cursor, order: 'newest', limit };
}

export function taskFilters(counts, ...more) {
  const nodes = factsOf(watch('/v1/nodes', { every: 15_000 }).data);
  const components = factsOf(watch('/v1/components', { every: 15_000 }).data);
  const tab = (state, number) =>
    el('button', { 'aria-pressed': (route.query.state ?? '') === state, onClick: () => setQuery({ state }) },
      capital(state || 'all'), counts && el('span.count', count(number)));
  return [
    el('.tabs', { role: 'group', 'aria-label': 'State' },
      tab('', sum(Object.values(counts ?? {}), Number)), STATES.map((state) => tab(state, counts?.[state] ?? 0))),
    el('.filters', searchBox('Search task ids'),
      filter('component', components.map((is) => [is.component, is.component])),
      filter('node', nodes.map((is) => [is.node, nodeName(is.node)]).sort(byText(([, name]) => name))), more),
    counts?.moved > 0 && notice('plain', `${plural(counts.moved, 'task')} ${counts.moved > 1 ? 'have' : 'has'} left ${nodeName(route.query.node)}. Only the tab All lists such tasks.`),
  ];
}

/** From the submission or the last retry to the end, or to now. */
function took(task, at) {
  const end = task.ended ?? (hasEnded(task) ? undefined : at ?? now());
  return end && [duration(new Date(end) - Date.parse(task.retried ?? task.submitted)), task.retried && el('.note', 'since its retry')];
}

function placeOf(task) {
  const others = task['earlier-nodes']?.filter((node) => node !== task.node) ?? [];
  const asked = route.query.node ?? route.parts[1];
  const shown = others.find((node) => node === asked || nodeName(node) === asked) ?? others.at(-1);
  return [nodeLink(task.node), task.attempt > 1 && el('.note', `attempt ${task.attempt}`),
    others.length > 0 && el('.note', { title: others.map(nodeName).join(', ') }, 'earlier on ', nodeLink(shown), others.length > 1 && ` and ${others.length - 1} more`)];
}

const checkbox = (label, tasks) => el('input', {
  type: 'checkbox', 'aria-label': label, checked: tasks.every(({ task }) => selected.has(task)),
  onChange: ({ target }) => {
    tasks.forEach(({ task }) => (target.checked ? selected.add(task) : selected.delete(task)));
    redraw();
  },
});

/** The actions for the selected tasks of this page. */
function selection(tasks) {
  const chosen = tasks.filter(({ task }) => selected.has(task));
  const button = (verb, done, among, more) => among.length > 0 && action({
    label: `${capital(verb)} ${plural(among.length, 'task')}`, paths: among.map(({ task }) => path`/v1/tasks/${task}/${verb}`),
    done: `${plural(among.length, 'task')} ${done}.`, question: `${capital(verb)} ${plural(among.length, 'task')}?`,
    after: () => among.forEach(({ task }) => selected.delete(task)), ...more,
  });
  return chosen.length > 0 && el('.actions.selection', el('span.muted', `${count(chosen.length)} selected`),
    button('retry', 'retried', chosen.filter((task) => hasEnded(task) && task.state !== 'succeeded'), { effect: 'Those that have failed or were cancelled run again.' }),
    button('cancel', 'told to stop', chosen.filter((task) => !hasEnded(task)), { effect: 'Their attempts are stopped, and no others follow.', danger: true }));
}

/** With `at`, the tasks are those of a past time. */
export const taskTable = (tasks, whenEmpty, at, selectable) => table(tasks, (task) => task.task, [
  ...(selectable ? [[checkbox('Select all', tasks), (task) => checkbox(`Select ${task.task}`, [task]), 'check']] : []),
  ['Task', (task) => taskLink(task.task), 'id'],
  ['State', (task) => [badge(task.paused ? 'paused' : task.state), task.state === 'running' && task.progress > 0 && meter(task.progress, 'busy')]],
  ['Component', (task) => [componentLink(task.component), el('.note', task.operation)], 'nowrap'],
  ['Node', placeOf, 'nowrap'],
  ['Submitted', (task) => (at ? localTime(task.submitted) : when(task.submitted)), at ? '' : 'nowrap'],
  ['Duration', (task) => took(task, at), 'nowrap'],
  ['Detail', (task) => headline(task.reason), 'detail'],
  ['', (task) => whyLink('tasks', task.task, at), 'right'],
], whenEmpty);

export function taskPage(page, at) {
  const { search, state, component, node, since, cursor } = route.query;
  const cleared = changed({ search: '', state: '', component: '', node: '', since: '', cursor: '' });
  return [
    taskTable(factsOf(page), search || state || component || node || since || cursor
      ? empty('No task matches', link(cleared, 'Clear the filters')) : empty('No tasks yet'), at, !at && mayAct()),
    el('.actions.pager',
      cursor && el('a.button', { href: changed({ cursor: '' }) }, 'Newest'),
      page.next && el('a.button', { href: changed({ cursor: page.next }) }, 'Older')),
  ];
}

export function tasksView() {
  const page = watch(withQuery('/v1/tasks', taskQuery(50)), { slot: 'tasks' });
  const { search, component, node, since } = route.query;
  const filters = taskFilters(watch(withQuery('/v1/task-counts', { search, component, node, since }), { slot: 'counts' }).data, filter('since', PERIODS, 'time'), selection(factsOf(page.data)));
  const activity = charts(route.query);
  need(page);
  return [
    header('Tasks', 'The newest first', mayAct() && el('a.button.primary', { href: '#/submit' }, 'Submit a task')),
    activity,
    filters,
    el('', { 'aria-busy': page.outdated }, taskPage(page.data)),
  ];
}
