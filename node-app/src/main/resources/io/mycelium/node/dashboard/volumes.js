// The volumes of storage-management.
import { bytes, named, plural, sum } from './format.js';
import { factsOf, need, watch } from './store.js';
import { badge, commas, el, empty, header, nodeLink, none, table } from './ui.js';

export function volumesView() {
  const volumes = factsOf(need(watch('/v1/volumes', { every: 3000 }))[0]);
  return [
    header('Volumes', `${plural(volumes.length, 'volume')}, ${bytes(sum(volumes, (is) => is['size-bytes'] ?? 0))} in all`),
    table(volumes, (is) => is.volume, [
      ['Volume', (is) => el('strong', is.volume), 'id'],
      ['State', (is) => badge(is.state)],
      ['Size', (is) => (is['size-bytes'] ? bytes(is['size-bytes']) : none()), 'right'],
      ['Replicas', (is) => is.replicas, 'right'],
      ['Up to date on', (is) => commas((is.nodes ?? []).map(nodeLink)), 'nowrap'],
      ['Used by', (is) => (is.user ? named(is.user) : none()), 'id'],
      ['Detail', (is) => named(is.detail), 'detail'],
    ], empty('No volumes', ['Create one with ', el('code', 'mycelium volume create'), '.'])),
  ];
}
