// The downloads of all nodes, with what each peer and source gave.
import { bytes, byText, duration, nodeName, plural, sum } from './format.js';
import { route } from './route.js';
import { factsOf, need, watch } from './store.js';
import { badge, el, empty, filter, header, meter, nodeLink, notes, table, tile, tone } from './ui.js';

const LINKS = { 'own-zone': 'peer', 'other-zone': 'peer, other zone', trusted: 'trusted source' };
const MAX_ROWS = 200;

/** A peer by its name, a server by its host, and a folder by its last part. */
const sourceName = (id) => (id.startsWith('peer:') ? nodeLink(id.slice('peer:'.length))
  : el('span', { title: id }, id.startsWith('file:') ? `${id.split('/').findLast(Boolean)}/` : id.split('/')[2] ?? id));

function sources(swarm) {
  const given = Object.entries(swarm.sources).filter(([, source]) => source.bytes > 0 || source.trouble);
  const local = swarm['reused-bytes'] + swarm['resumed-bytes'];
  const line = (name, kind, size, color) =>
    el('.usage.source', el('span', name, el('span.muted', ` ${kind}`)), meter(size / swarm.bytes, color), el('span', bytes(size)));
  return [
    given.sort(([, a], [, b]) => b.bytes - a.bytes).map(([id, source]) => [
      line(sourceName(id), LINKS[source.link], source.bytes, source.link === 'trusted' ? 'busy' : 'good'),
      source.trouble && el('p.note', source.trouble)]),
    local > 0 && line('own disk', '', local, 'plain'),
  ];
}

export function transfersView() {
  const [{ items }] = need(watch('/v1/each-node/swarms', { every: 1000 }));
  const all = items.toSorted(byText((node) => nodeName(node.name))).flatMap((node) =>
    factsOf(node.facts.answer).map((swarm, index) => ({ ...swarm, node: node.name, key: `${node.name}/${index}` })));
  const active = all.filter((swarm) => swarm.state === 'fetching');
  const shown = [...active, ...all.filter((swarm) => swarm.state !== 'fetching')]
    .filter((swarm) => ['node', 'state'].every((fact) => !route.query[fact] || route.query[fact] === swarm[fact]));
  const silent = items.filter((node) => !node.facts.answer).map((node) => nodeName(node.name));
  const total = (swarms, fact) => bytes(sum(swarms, (swarm) => swarm[fact]));
  const received = (title, fact) => tile(title, total(all, fact), `in ${plural(all.filter((swarm) => swarm[fact] > 0).length, 'download')}`);
  return [
    header('Transfers', 'Running downloads, and the latest ones since each node started'),
    silent.length > 0 && el('.notice.warn', `No answer from ${silent.join(', ')}.`),
    el('.tiles',
      tile('Running', active.length, `${total(active, 'bytes-per-second')}/s`),
      received('From peers', 'from-peers'),
      received('From sources', 'from-sources'),
      tile('Reused', total(all, 'reused-bytes'), 'already on the disk')),
    el('.filters', filter('node', items.map((node) => [node.name, nodeName(node.name)]).sort(byText(([, name]) => name))),
      filter('state', ['fetching', 'complete', 'failed'].map((state) => [state, state]))),
    table(shown.slice(0, MAX_ROWS), (swarm) => swarm.key, [
      ['Bundle', (is) => [is.swarm, el('.muted', bytes(is.bytes))], 'nowrap'],
      ['Node', (is) => nodeLink(is.node), 'nowrap'],
      ['State', (is) => [badge(is.state), is.state !== 'complete' && [` ${is.progress}`, meter(parseInt(is.progress, 10) / 100, tone(is.state))]], 'nowrap'],
      ['Bytes from', sources],
      ['Rate', (is) => [`${bytes(is['bytes-per-second'])}/s`, el('.muted', duration(is['elapsed-ms']))], 'right'],
    ], empty('No transfers', 'A node downloads a bundle when a task needs a component that it does not have.')),
    notes(shown.length > MAX_ROWS ? [`The first ${MAX_ROWS} of ${shown.length} are shown; choose a node for the rest.`] : []),
  ];
}
