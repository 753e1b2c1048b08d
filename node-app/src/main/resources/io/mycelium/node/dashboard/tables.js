// The tables that components declare, and those of kinds without a view. A declaration is data: it chooses among the cells below.
import { path, withQuery } from './api.js';
import { byText, bytes, capital, named, plural, words } from './format.js';
import { changed, route } from './route.js';
import { factsOf, need, watch } from './store.js';
import { badge, commas, el, empty, header, link, nodeLink, none, table, taskLink, when, whyLink } from './ui.js';

const PAGE = 200;
const RECENT_TASKS = 50;

const text = (value) => (typeof value === 'object' ? JSON.stringify(value) : String(value));

/** By the type of a column: its cell and its class. */
const CELLS = new Map(Object.entries({
  text: [(value) => named(text(value), String), 'detail'],
  number: [text, 'right'],
  state: [(value) => badge(text(value))],
  node: [(value) => nodeLink(text(value)), 'nowrap'],
  nodes: [(values) => commas(values.map((value) => nodeLink(text(value))))],
  bytes: [(value) => (Number(value) > 0 ? bytes(Number(value)) : none()), 'right'],
  time: [(value) => (Number.isNaN(Date.parse(value)) ? text(value) : when(value)), 'nowrap'],
  task: [(value) => taskLink(text(value)), 'nowrap'],
}));

export const extensions = () => watch('/v1/extensions?bundled=true', { every: 15_000 });

/** Every declared table with its `component` and its `address`, which is short for those of the installation. */
export const declaredTables = (answer) => factsOf(answer).flatMap(({ component, bundled, extension }) =>
  (extension.tables ?? []).map((declared) => ({
    ...declared,
    component,
    title: declared.title || declared.name,
    address: bundled ? declared.name : `tables/${component}/${declared.name}`,
  })));

function column({ field, title, type }, item) {
  const [cell, kind] = field === item ? [(value) => el('strong', text(value)), 'id'] : CELLS.get(type) ?? CELLS.get('text');
  const hasValue = (facts) => Object.hasOwn(facts, field) && (facts[field] ?? '') !== '';
  return [title || field, ({ facts }) => (hasValue(facts) ? cell(facts[field]) : none()), kind];
}

const TASK_COLUMNS = [
  ['Started', ({ facts }) => when(facts.submitted), 'nowrap'],
  ['Task', ({ facts }) => taskLink(facts.task), 'nowrap'],
  ['', ({ facts }) => whyLink('tasks', facts.task), 'right'],
];

export function tableView(declared) {
  const { component, name, title, item, columns, tasks } = declared;
  const { cursor } = route.query;
  const read = (parameters) => watch(withQuery(path`/v1/components/${component}/tables/${name}`, parameters), { every: 3000 });
  // Open tasks are asked for apart, since any number of ended ones may be newer.
  const answers = need(read({ limit: PAGE, cursor }), ...(tasks && !cursor ? [read({ all: true, order: 'newest', limit: RECENT_TASKS })] : []));
  const byName = new Map();
  for (const row of answers.flatMap((answer) => answer.items)) {
    byName.set(row.name, byName.get(row.name) ?? row);
  }
  const rows = [...byName.values()].sort(byText((row) => row.name));
  const { next } = answers[0];
  return [
    header(title, `${plural(rows.length, 'row')}${cursor || next ? ' on this page' : ''}, from ${component}`),
    table(rows, (row) => row.name, [...columns.map((each) => column(each, item)), ...(tasks ? TASK_COLUMNS : [])],
      empty(`No ${words(name)}`, declared.empty)),
    pager(cursor, next),
  ];
}

const pager = (cursor, next) => el('.actions.pager',
  cursor && el('a.button', { href: changed({ cursor: '' }) }, 'First'),
  next && el('a.button', { href: changed({ cursor: next }) }, 'Next'));

/** The plain table of a kind of resource that has no view of its own. */
export function kindView({ name, columns, work }) {
  const { cursor } = route.query;
  const [{ items, next }] = need(watch(withQuery(path`/v1/${name}`, { limit: PAGE, cursor }), { every: 3000 }));
  const plain = columns.map((field) =>
    column({ field, title: capital(words(field)), type: field === 'state' ? field : 'text' }, columns[0]));
  const why = ['', (row) => whyLink(name, row.name), 'right'];
  return [
    header(capital(name)),
    table(items, (row) => row.name, work ? [...plain, why] : plain, empty(`No ${name}`)),
    pager(cursor, next),
  ];
}

/** The view of an address that no other view has. */
export function unknownView() {
  need(extensions());
  return [header('Not found'), empty('There is no such view', link('#/fleet', 'Go to the fleet'))];
}
