// The live settings and their changes.
import { factsOf, need, watch } from './store.js';
import { el, empty, header, none, section, table, when } from './ui.js';

const SETTING = [
  ['Key', (is) => el('strong', is.key), 'id'],
  ['On', (is) => is.on, 'nowrap'],
  ['Value', (is) => (is.change === 'unset' ? none() : el('code', is.value))],
];

const CHANGE = [
  ['Time', (is) => when(is.time), 'nowrap'],
  ['Principal', (is) => is.principal],
  ['Change', (is) => is.change],
  ...SETTING,
];

export function settingsView() {
  const [settings, changes] = need(watch('/v1/config', { every: 3000 }), watch('/v1/config/history', { every: 5000 }));
  return [
    header('Settings', 'Values of nodes and components that change without a restart'),
    table(factsOf(settings), (is) => `${is.key} ${is.on}`, [...SETTING, ['Effect', (is) => `${is.node}: ${is.effect}`, 'detail']],
      empty('No live settings', 'mycelium config set adds one.')),
    section('History', table(factsOf(changes).toReversed(), (is) => String(is.revision), CHANGE, empty('No changes'))),
  ];
}
