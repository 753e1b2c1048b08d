// Services with their replicas.
import { path, withQuery } from './api.js';
import { named } from './format.js';
import { factsOf, need, watch } from './store.js';
import { badge, componentLink, empty, facts, header, link, nodeLink, none, section, table, taskLink, whyLink } from './ui.js';

const healthy = (service) => `${service.healthy} of ${service.wanted}`;

const SERVICE_COLUMNS = [
  ['Service', (is) => link(path`#/services/${is.service}`, is.service), 'id'],
  ['State', (is) => badge(is.state)],
  ['Component', (is) => componentLink(is.component)],
  ['Port', (is) => String(is.port)],
  ['Healthy', healthy, 'nowrap'],
  ['Reason', (is) => named(is.reason), 'detail'],
  ['', (is) => whyLink('services', is.service), 'right'],
];

const REPLICA_COLUMNS = [
  ['Task', (is) => taskLink(is.task), 'id'],
  ['State', (is) => badge(is.state)],
  ['Node', (is) => nodeLink(is.node)],
  ['Zone', (is) => is.zone],
  ['Version', (is) => is.version],
  ['Port', (is) => (is.port ? String(is.port) : none())],
  ['Reason', (is) => named(is.reason), 'detail'],
];

export function servicesView() {
  const [services] = need(watch('/v1/services', { every: 3000 }));
  return [
    header('Services', 'Healthy replicas behind one port'),
    table(factsOf(services), (is) => is.service, SERVICE_COLUMNS, empty('No services', 'mycelium service add adds one.')),
  ];
}

export function serviceView(name) {
  const [{ facts: service }] = need(watch(path`/v1/services/${name}`, { every: 3000 }));
  return [
    header(service.service, badge(service.state), whyLink('services', service.service)),
    facts(['Component', componentLink(service.component)], ['Operation', service.operation],
      ['Host names', (service.hosts ?? []).join(', ')], ['Addresses', service.addresses.join(', ')],
      ['Replicas', service.replicas], ['Healthy', healthy(service)],
      ['Open connections', String(service['open-connections'])], ['Reason', named(service.reason)]),
    section(['Replicas', link(withQuery('#/tasks', { search: `service.${service.service}.` }), 'All, also ended ones')],
      table([...service.endpoints, ...service.others], (is) => is.task, REPLICA_COLUMNS, empty('No replicas'))),
  ];
}
