// The event log: its end, or the events of some entities from their first on.
import { withQuery } from './api.js';
import { localTime, named } from './format.js';
import { changed, route } from './route.js';
import { factsOf, need, watch } from './store.js';
import { textBlock } from './text.js';
import { el, empty, header, searchBox, table, taskLink } from './ui.js';

const PAGE = 50;

const COLUMNS = [
  ['Index', (event) => event.index],
  ['Time', (event) => event.at && localTime(event.at), 'nowrap'],
  ['Entity', (event) => (event.entity.startsWith('Task|') ? ['Task ', taskLink(event.entity.slice(5))] : named(event.entity)), 'id'],
  ['Principal', (event) => named(event.principal ?? ''), 'id'],
  ['Event', (event) => el('details', el('summary', event.type), textBlock(JSON.stringify(event.event ?? {}), 'event')), 'event'],
];

export function eventsView() {
  const { search, cursor } = route.query;
  const [{ index }] = need(watch('/v1/clock', { slot: 'last event' }));
  const after = Number(cursor) || (search || cursor ? 0 : Math.max(0, index - PAGE));
  const page = watch(withQuery('/v1/events', { after, id: search, limit: PAGE }), { slot: 'events' });
  const events = factsOf(need(page)[0]);
  const button = (text, to) => el('a.button', { href: changed({ cursor: to }) }, text);
  return [
    header('Events', search ? 'Of the matching entities, the oldest first' : 'Everything that the fleet has decided, the newest first'),
    el('.filters', searchBox('Entity, such as Task|nightly')),
    table(search ? events : events.toReversed(), (event) => event.index, COLUMNS, empty('No events')),
    el('.actions.pager', cursor && button(search ? 'First' : 'Newest', ''),
      search ? events.length === PAGE && button('Next', String(page.data.next)) : after > 0 && button('Older', String(Math.max(0, after - PAGE)))),
  ];
}
