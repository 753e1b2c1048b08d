// Residents with their tasks.
import { path } from './api.js';
import { named } from './format.js';
import { factsOf, need, watch } from './store.js';
import { textBlock } from './text.js';
import { badge, componentLink, empty, facts, header, link, nodeLink, none, section, table, taskLink, whyLink } from './ui.js';

const running = (resident) => 'wanted' in resident && `${resident.running} of ${resident.wanted}`;

const RESIDENT_COLUMNS = [
  ['Name', (is) => link(path`#/residents/${is.resident}`, is.resident), 'id'],
  ['State', (is) => badge(is.state)],
  ['Component', (is) => is.component && componentLink(is.component)],
  ['On', (is) => named(is.on ?? '')],
  ['Running', running, 'nowrap'],
  ['Reason', (is) => named(is.reason), 'detail'],
  ['', (is) => whyLink('residents', is.resident), 'right'],
];

const TASK_COLUMNS = [
  ['Node', (is) => nodeLink(is.node), 'nowrap'],
  ['State', (is) => badge(is.state)],
  ['Task', (is) => (is.task ? taskLink(is.task) : none()), 'id'],
  ['Version', (is) => is.version],
  ['Failures', (is) => String(is.failures)],
  ['Reason', (is) => named(is.reason), 'detail'],
];

export function residentsView() {
  const [residents] = need(watch('/v1/residents', { every: 3000 }));
  return [
    header('Residents', 'Rules that keep a task running on each selected node'),
    table(factsOf(residents), (is) => is.resident, RESIDENT_COLUMNS, empty('No residents', 'mycelium resident add adds one.')),
  ];
}

export function residentView(name) {
  const [{ facts: resident }] = need(watch(path`/v1/residents/${name}`, { every: 3000 }));
  return [
    header(resident.resident, badge(resident.state), whyLink('residents', resident.resident)),
    facts(['Component', resident.component && componentLink(resident.component)], ['Versions', resident.versions], ['Operation', resident.operation],
      ['On', named(resident.on ?? '')], ['Running', running(resident)], ['Reason', named(resident.reason)]),
    section('Tasks', table(resident.tasks ?? [], (is) => is.node, TASK_COLUMNS, empty('No node is selected'))),
    resident.input && section('Input', textBlock(resident.input, 'input')),
  ];
}
