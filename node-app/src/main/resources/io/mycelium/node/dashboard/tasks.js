// The list of tasks. The node filters and pages it, so its length does not matter here.
import { mayAct } from './actions.js';
import { withQuery } from './api.js';
import { byText, capital, count, headline, localTime, nodeName, sum } from './format.js';
import { changed, route, setQuery } from './route.js';
import { factsOf, need, watch } from './store.js';
import { badge, componentLink, el, empty, filter, header, link, meter, nodeLink, searchBox, table, taskLink, when, whyLink } from './ui.js';

const STATES = ['submitted', 'placed', 'running', 'cancelling', 'succeeded', 'failed', 'cancelled'];

/** The parameters of a page of tasks, from the address. */
export function taskQuery(limit) {
  const { search, state, component, node, cursor } = route.query;
  return { search, state, component, node, cursor, order: 'newest', limit };
}

export function taskFilters(counts) {
  const nodes = factsOf(watch('/v1/nodes', { every: 15_000 }).data);
  const components = factsOf(watch('/v1/components', { every: 15_000 }).data);
  const tab = (state, number) =>
    el('button', { 'aria-pressed': (route.query.state ?? '') === state, onClick: () => setQuery({ state }) },
      capital(state || 'all'), counts && el('span.count', count(number)));
  return [
    el('.tabs', { role: 'group', 'aria-label': 'State' },
      tab('', sum(STATES, (state) => counts?.[state] ?? 0)), STATES.map((state) => tab(state, counts?.[state] ?? 0))),
    el('.filters', searchBox('Search task ids'),
      filter('component', components.map((is) => [is.component, is.component])),
      filter('node', nodes.map((is) => [is.node, nodeName(is.node)]).sort(byText(([, name]) => name)))),
  ];
}

/** With `at`, the tasks are those of a past time. */
export const taskTable = (tasks, whenEmpty, at) => table(tasks, (task) => task.task, [
  ['Task', (task) => taskLink(task.task), 'id'],
  ['State', (task) => [badge(task.state), task.state === 'running' && task.progress > 0 && meter(task.progress, 'busy')]],
  ['Component', (task) => componentLink(task.component), 'nowrap'],
  ['Node', (task) => [nodeLink(task.node), task.attempt > 1 && el('.note', `attempt ${task.attempt}`)], 'nowrap'],
  ['Submitted', (task) => (at ? localTime(task.submitted) : when(task.submitted)), 'nowrap'],
  ['Detail', (task) => headline(task.reason), 'detail'],
  ['', (task) => whyLink('tasks', task.task, at), 'right'],
], whenEmpty);

export function taskPage(page, at) {
  const { search, state, component, node, cursor } = route.query;
  const cleared = changed({ search: '', state: '', component: '', node: '', cursor: '' });
  return [
    taskTable(factsOf(page), search || state || component || node || cursor
      ? empty('No task matches', link(cleared, 'Clear the filters')) : empty('No tasks yet'), at),
    el('.actions.pager',
      cursor && el('a.button', { href: changed({ cursor: '' }) }, 'Newest'),
      page.next && el('a.button', { href: changed({ cursor: page.next }) }, 'Older')),
  ];
}

export function tasksView() {
  const page = watch(withQuery('/v1/tasks', taskQuery(50)), { slot: 'tasks' });
  const filters = taskFilters(watch('/v1/task-counts').data);
  need(page);
  return [
    header('Tasks', 'The newest first', mayAct() && el('a.button.primary', { href: '#/submit' }, 'Submit a task')),
    filters,
    el('', { 'aria-busy': page.outdated }, taskPage(page.data)),
  ];
}
