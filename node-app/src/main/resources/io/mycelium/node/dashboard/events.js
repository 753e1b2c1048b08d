// The event log, the newest first, with filters and downloads.
import { request, withQuery } from './api.js';
import { answerButton } from './files.js';
import { byText, count, localIso, localTime, named, nodeName, nodeNamed } from './format.js';
import { changed, route, setQuery } from './route.js';
import { factsOf, need, redraw, watch } from './store.js';
import { textBlock } from './text.js';
import { el, empty, filter, header, loading, notice, searchBox, table, taskLink } from './ui.js';

const PAGE = 50;
/** The most events that the node looks through for one request. */
const WINDOW = 1000;
const CLOCK_MARGIN_MS = 3_600_000;

const COLUMNS = [
  ['Index', (event) => event.index],
  ['Time', (event) => event.at && localTime(event.at), 'nowrap'],
  ['Entity', (event) => (event.entity.startsWith('Task|') ? ['Task ', taskLink(event.entity.slice(5))] : named(event.entity)), 'id'],
  ['Principal', (event) => named(event.principal ?? ''), 'id'],
  ['Event', (event) => el('details', el('summary', event.type), textBlock(JSON.stringify(event.event ?? {}), 'event')), 'event'],
];

/** The search for the shown page: the `events` so far, and the index `below` which it has not looked. */
let search;

/** Events have the ids of nodes where the page shows their names. Quoted text stays as it is. */
function filters() {
  const { search: text, type, principal, node, since, until } = route.query;
  const asId = (word) => nodeNamed(word) ?? word;
  return {
    search: /^"(.*)"$/.exec(text ?? '')?.[1] ?? text?.replace(/[\w.-]+/g, asId),
    type, principal: principal?.replace(/(?<=^node:).+/, asId), node, since, until,
  };
}

/** Whether the log up to an index is older than a time, by more than the clocks of members differ. */
async function isBefore(index, time) {
  const [event] = factsOf(await request(withQuery('/v1/events', { after: index, limit: 1 })));
  return Date.parse(event?.at) < Date.parse(time) - CLOCK_MARGIN_MS;
}

/** Reads back from an index until it has a page of events. Another search or view ends it. */
async function readBack(own, parameters) {
  const isWanted = () => search === own && route.parts[0] === 'events';
  try {
    while (isWanted() && own.below > 0 && own.events.length <= PAGE) {
      const after = Math.max(0, own.below - WINDOW);
      const page = await request(withQuery('/v1/events', { ...parameters, after, limit: WINDOW }));
      own.events.push(...factsOf(page).filter((event) => event.index <= own.below).toReversed());
      own.below = parameters.since && await isBefore(after, parameters.since) ? 0 : after;
      redraw();
    }
  } catch (error) {
    own.error = error;
  }
  own.ended = true;
  redraw();
}

addEventListener('hashchange', () => (search = undefined));

function found(parameters, upTo) {
  const key = withQuery(route.query.cursor ?? '', parameters);
  if (search?.key !== key) {
    search = { key, events: [], below: upTo };
    readBack(search, parameters);
  }
  return search;
}

/** Without a filter, the page follows the end of the log. */
function latest(upTo) {
  search = undefined;
  const below = Math.max(0, upTo - PAGE - 1);
  const [page] = need(watch(withQuery('/v1/events', { after: below, limit: PAGE + 1 }), { slot: 'events' }));
  return { events: factsOf(page).filter((event) => event.index <= upTo).toReversed(), below, ended: true };
}

const textFilter = (name, label) => el('input', {
  type: 'search', name, placeholder: label, 'aria-label': label, maxLength: 200, value: route.query[name] ?? '',
  onInput: ({ target }) => setQuery({ [name]: target.value }),
});

/** The field is set only while nobody types in it, since an incomplete time reads as empty. */
function timeFilter(name, label) {
  const show = (input) => {
    if (input && input !== document.activeElement) input.value = Date.parse(route.query[name]) ? localIso(route.query[name]).slice(0, 19) : '';
  };
  return el('label.inline', label, el('input', {
    type: 'datetime-local', name, step: 1, ref: show,
    onChange: ({ target }) => setQuery({ [name]: Date.parse(target.value) ? new Date(target.value).toISOString() : '' }),
  }));
}

export function eventsView() {
  const { cursor } = route.query;
  const [{ index }, nodes] = need(watch('/v1/clock', { slot: 'last event' }), watch('/v1/nodes', { every: 15_000 }));
  const parameters = filters();
  const upTo = Math.min(Number(cursor) || index, index);
  const { events, below, ended, error } = Object.values(parameters).some(Boolean) ? found(parameters, upTo) : latest(upTo);
  const older = events[PAGE]?.index ?? (ended && !error && below);
  const lines = (label, format) => answerButton(label, `events.${format}`, withQuery('/v1/audit/export', { ...parameters, format }));
  return [
    header('Events', 'Everything that the fleet has decided, the newest first',
      lines('Download CSV', 'csv'), lines('Download JSON lines', 'jsonl'), answerButton('Signed export of all', 'audit.export', '/v1/audit/export')),
    el('.filters', searchBox('Search events'), textFilter('type', 'Type, such as task.failed'), textFilter('principal', 'Principal'),
      filter('node', factsOf(nodes).map((is) => [is.node, nodeName(is.node)]).sort(byText(([, name]) => name))),
      timeFilter('since', 'From'), timeFilter('until', 'Before')),
    parameters.search !== route.query.search && !route.query.search.startsWith('"')
      && el('p.note', 'The name of a node stands for that node. To search for the text itself, put it in double quotes.'),
    error && notice('bad', `The search has stopped at event ${count(below)}: ${error.message}.`),
    table(events.slice(0, PAGE), (event) => event.index, COLUMNS, ended && !error && empty('No event matches')),
    !ended && loading(`Searching; ${count(below)} older events are left`),
    el('.actions.pager', cursor && el('a.button', { href: changed({ cursor: '' }) }, 'Newest'),
      older > 0 && el('a.button', { href: changed({ cursor: String(older) }) }, 'Older')),
  ];
}
