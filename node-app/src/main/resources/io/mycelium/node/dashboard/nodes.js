// Nodes and their instances, as the present and the past both show them.
import { isLimited } from './actions.js';
import { path } from './api.js';
import { bytes, byText, capital, groups, nodeName, plural, sum, words } from './format.js';
import { explained } from './terms.js';
import { badge, commas, componentLink, el, empty, meter, nodeLink, none, table, taskLink, tone, whyLink } from './ui.js';

const KINDS = ['dedicated-sclerotium', 'dynamic-sclerotium', 'rhizomorph', 'worker'];

/** The API gives a worker the kind rhizomorph, and the fact `worker`. */
export const kindOf = (node) => (node.worker ? 'worker' : node.kind);

/** The facts of a node's report on its memory, with the sum of its programs, which they leave out. */
export const memoryOf = (report) =>
  report && { ...report.facts, programs: sum(report.items, ({ facts }) => facts.programs ?? 0) };

/** The slots that take memory. */
export const liveSlots = (instance) => instance.slots.filter((slot) => slot.state !== 'unloaded');

export const isLoaded = (instance) => liveSlots(instance).length > 0;

/** Whether the figures of a node are current. */
export const answers = (node) => !['lost', 'unreachable', 'stopped'].includes(node.state);

export const isCached = (instance) => instance.bundles.some((bundle) => bundle.state === 'cached');

/** A function that gives the memory which the manifests of some instances declare. A program's is for each attempt. */
export function reservation(releases) {
  const declared = new Map(releases.filter((release) => release.isolation !== 'program')
    .map((release) => [release.release, release['memory-bytes']]));
  return (instances) => sum(instances, (instance) => sum(liveSlots(instance), (slot) =>
    declared.get(`${instance.component}@${slot.version}`) ?? 0));
}

function memory(label, value, limit) {
  const fraction = limit ? value / limit : 0;
  return el('.usage', el('span.muted', label), meter(fraction, fraction > 0.8 ? 'warn' : 'good'),
    el('span', value === undefined ? '–' : bytes(value)));
}

function chip(instance, at) {
  const { component, version, leases } = instance;
  const href = at ? whyLink('instances', instance.instance, at).props.href : path`#/components/${component}`;
  const state = liveSlots(instance).at(-1).state;
  return el('a.chip', { key: component, href, title: `${words(state)}, ${plural(leases, 'lease')}` },
    el('span.dot', { class: tone(state) }), component, el('span.muted', version),
    leases > 0 && el('span.count', leases));
}

function card(node, instances, { at, reserved, measured }) {
  const loaded = instances.filter(isLoaded);
  const cached = instances.filter((instance) => !isLoaded(instance) && isCached(instance));
  const own = measured?.get(node.node);
  const limit = own?.['hard-limit-bytes'] ?? node['memory-total-bytes'];
  const href = at ? whyLink('nodes', node.node, at).props.href : path`#/nodes/${node.node}`;
  return el('article.card.node', { key: node.node, class: node.state, 'data-node': nodeName(node.node) },
    el('header', el('', el('h3', el('a', { href }, nodeName(node.node))), el('span.muted', explained(capital(words(kindOf(node)))))),
      badge(node.state)),
    measured && answers(node) && el('',
      memory('Reserved', reserved(loaded), limit), memory('Used', own?.['used-bytes'], limit),
      own?.programs > 0 && el('.usage', el('span.muted', 'Programs'), el('span'), el('span', bytes(own.programs)))),
    el('.chips', loaded.map((instance) => chip(instance, at)),
      loaded.length === 0 && el('span.muted', isLimited() ? 'None of your components is loaded' : 'Nothing loaded'),
      cached.length > 0 && el('span.muted', { title: cached.map((is) => is.component).join(', ') }, `· ${cached.length} cached`)));
}

/** Nodes by zone, the sclerotia first. With `at` the links lead to causes. */
export function zones(nodes, instances, options) {
  const onNode = groups(instances, (instance) => instance.node);
  const byName = byText((node) => nodeName(node.node));
  return [...groups(nodes, (node) => node.zone)].sort(byText(([zone]) => zone)).map(([zone, members]) => {
    const sclerotia = members.filter((node) => node.kind.endsWith('sclerotium')).length;
    const workers = members.filter((node) => node.worker).length;
    const others = [plural(members.length - sclerotia - workers, 'rhizomorph'), workers > 0 && plural(workers, 'worker')];
    members.sort((a, b) => KINDS.indexOf(kindOf(a)) - KINDS.indexOf(kindOf(b)) || byName(a, b));
    return el('section', { key: zone },
      el('h2', zone ? `Zone ${zone}` : 'Zone unknown', el('span.muted',
        explained(`${sclerotia} ${sclerotia === 1 ? 'sclerotium' : 'sclerotia'}, ${others.filter(Boolean).join(', ')}`))),
      el('.nodes', members.map((node) => card(node, onNode.get(node.node) ?? [], options))));
  });
}

function leases(instance) {
  const tasks = instance.slots.flatMap((slot) => slot.holders).map((holder) => holder.replace(/\/\d+$/, ''));
  return [commas(tasks.slice(0, 3).map(taskLink)), tasks.length > 3 && ` and ${tasks.length - 3} more`];
}

function onDisk(instance) {
  const bundles = instance.bundles.filter((bundle) => bundle.state !== 'removed');
  return bundles.length === 0 ? none() : bundles.map((bundle) =>
    el('.nowrap', { title: bundle.detail }, badge(bundle.state), ` ${bundle.version}`));
}

/** The instances of one node, or of one component. */
export function instanceTable(instances, first) {
  const name = (instance) => (first === 'Node' ? nodeName(instance.node) : instance.component);
  return table(instances.toSorted(byText(name)), (instance) => instance.instance, [
    [first, (is) => (first === 'Node' ? nodeLink(is.node) : componentLink(is.component)), 'nowrap'],
    ['In memory', (is) => (isLoaded(is) ? liveSlots(is).map((slot) =>
      el('.nowrap', { title: slot.detail }, badge(slot.state), ` ${slot.version} `, el('span.muted', slot.isolation))) : none())],
    ['On disk', onDisk],
    ['Leases', leases],
    ['', (is) => whyLink('instances', is.instance), 'right'],
  ], empty('Nothing is loaded or cached', 'A node fetches and loads a component when a task needs it.'));
}
