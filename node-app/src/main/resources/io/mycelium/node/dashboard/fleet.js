// The fleet, and one node.
import { action, isLimited } from './actions.js';
import { path, withQuery } from './api.js';
import { bytes, capital, count, named, nodeName, plural, sum, words } from './format.js';
import { answers, instanceTable, isLoaded, kindOf, memoryOf, reservation, zones } from './nodes.js';
import { problems } from './problems.js';
import { route } from './route.js';
import { factsOf, need, watch } from './store.js';
import { taskTable } from './tasks.js';
import { badge, el, empty, facts, filter, header, link, loading, notice, searchBox, section, tile, when, whyLink } from './ui.js';

const options = (nodes, fact) => [...new Set(nodes.map((node) => node[fact]))].sort().map((is) => [is, words(is)]);

function passes(node, instances) {
  const search = (route.query.search ?? '').trim().toLowerCase();
  const names = [nodeName(node.node), ...instances.filter((is) => is.node === node.node).map((is) => is.component)];
  return ['zone', 'kind', 'state'].every((fact) => !route.query[fact] || route.query[fact] === node[fact])
    && names.some((name) => name.toLowerCase().includes(search));
}

export function fleetView() {
  const releases = factsOf(watch('/v1/releases?order=newest', { every: 15_000 }).data);
  const listed = watch('/v1/instances');
  const memory = watch('/v1/each-node/memory', { every: 5000 }).data?.items;
  const tasks = watch('/v1/task-counts').data;
  // The nodes are known from gossip even while no entity answers.
  const nodes = factsOf(need(watch('/v1/nodes'))[0]).map((node) => ({ ...node, kind: kindOf(node) }));
  const instances = factsOf(listed.data ?? (listed.error ? undefined : need(listed)[0]));
  const loaded = instances.filter(isLoaded);
  const measured = new Map(memory?.map((item) => [item.name, memoryOf(item.facts.answer)]));
  const reserved = reservation(releases);
  const up = nodes.filter((node) => node.state === 'up').length;
  const members = nodes.filter((node) => !node.removed || node.state !== 'lost').length;
  const shown = nodes.filter((node) => passes(node, loaded));
  const total = (...parts) => bytes(sum([...measured.values()], (node) => sum(parts, (fact) => node?.[fact] ?? 0)));
  const inStates = (...states) => count(sum(states, (state) => tasks[state] ?? 0));
  return [
    header('Fleet', `${plural(nodes.length, 'node')} in ${plural(options(nodes, 'zone').length, 'zone')}`),
    !listed.data && el('.notice.warn', `What the nodes have loaded is unknown: ${named(listed.error.message)}.`),
    problems(),
    el('.tiles',
      tile('Nodes up', `${up} of ${members}`, up === members ? 'all answer' : `${members - up} drained, unreachable or lost`),
      tile('Tasks running', tasks && inStates('running', 'cancelling'),
        tasks ? `${inStates('submitted', 'placed')} waiting, ${inStates('failed')} failed` : 'counting', '#/tasks'),
      tile('Instances loaded', count(loaded.length), plural(sum(loaded, (is) => is.leases), 'lease'), '#/components'),
      tile('Memory used', memory && total('used-bytes', 'programs'),
        `${total('programs')} by programs; ${bytes(reserved(loaded))} reserved of ${total('hard-limit-bytes')}`)),
    el('.filters', searchBox('Search nodes and components'),
      ['zone', 'kind', 'state'].map((fact) => filter(fact, options(nodes, fact).filter(([value]) => value)))),
    shown.length ? zones(shown, instances, { reserved, measured }) : empty('No node matches', link('#/fleet', 'Clear the filters')),
  ];
}

/** What a demotion leads to, by the roles of the other nodes. */
function demotionEffect(node) {
  const roles = watch('/v1/roles', { every: 5000 }).data;
  const hasSuccessor = factsOf(roles).some((other) => other.node !== node.node && other.kind === 'rhizomorph' && other.ready);
  return hasSuccessor ? 'It becomes a rhizomorph when another node has taken over its role.'
    : `${roles ? 'No other node is ready to take over' : 'It is not known whether another node can take over'}. With fewer sclerotia, the loss of one more can hold back new releases.`;
}

function nodeActions(node) {
  if (isLimited()) {
    return [];
  }
  const name = nodeName(node.node);
  const order = (verb) => path`/v1/nodes/${node.node}/${verb}`;
  // With an id, following the work does not undo what another operator orders meanwhile.
  const work = (verb) => withQuery(order(verb), { id: Math.random() });
  return [
    whyLink('nodes', node.node),
    !node.worker && (node.kind === 'rhizomorph' ? action({
      label: 'Promote', path: order('promote'), done: `The promotion of ${name} has begun.`,
      question: `Promote ${name}?`, effect: 'It becomes a sclerotium. If there are enough of those, another one gives up the role.',
    }) : action({
      label: 'Demote', path: order('demote'), done: `The demotion of ${name} has begun.`,
      question: `Demote ${name}?`, effect: demotionEffect(node),
    })),
    node.drained ? action({
      label: 'Resume', path: work('resume'), done: answers(node) ? `${name} takes tasks again.` : `${name} is resumed, and takes tasks when it returns.`,
    }) : action({
      label: 'Drain', path: work('drain'), done: `${name} is drained.`,
      question: `Drain ${name}?`, effect: 'It takes no new tasks until it is resumed. Its running tasks go on.',
    }),
  ];
}

export function nodeView(id) {
  const instances = watch(withQuery('/v1/instances', { node: id }));
  const tasks = watch(withQuery('/v1/tasks', { node: id, order: 'newest', limit: 10 })).data;
  const role = watch(path`/v1/nodes/${id}/readiness`, { every: 5000 }).data?.facts;
  const memory = memoryOf(watch(withQuery('/v1/memory', { target: id }), { every: 5000 }).data);
  const releases = factsOf(watch('/v1/releases?order=newest', { every: 15_000 }).data);
  const node = need(watch(path`/v1/nodes/${id}`))[0].facts;
  const own = factsOf(instances.data);
  return [
    header([nodeName(node.node), badge(node.state)], `${capital(words(kindOf(node)))} in zone ${node.zone}`, nodeActions(node)),
    !answers(node) && notice('warn', `This node is ${node.state}, so it has no current figures.`),
    answers(node) && el('.tiles',
      tile('Memory reserved', bytes(reservation(releases)(own)), 'declared by what is loaded'),
      tile('Memory used', memory ? bytes(memory['used-bytes'] + memory.programs) : '–',
        memory && `${bytes(memory.programs)} by programs; ${bytes(memory['used-bytes'])} of ${bytes(memory['hard-limit-bytes'])} by components`),
      tile('Processor load', 'cpu-idle' in node ? `${Math.round(100 * (1 - node['cpu-idle']))} %` : '–', node.processors && plural(node.processors, 'processor')),
      tile('Disk free', 'disk-free-bytes' in node ? bytes(node['disk-free-bytes']) : '–', 'for bundles and files')),
    facts(['Address', node.address], ['Version', node.version], ['Incarnation', node.incarnation],
      ['First seen', when(node.created)], ['Witness', answers(node) && !node.worker && role && (role.witness ? 'yes' : 'no')],
      ['Change of role', role?.change], ['Not ready for promotion', answers(node) && kindOf(node) === 'rhizomorph' && role && named(role.reason)],
      ['Id', el('code', node.node)]),
    section('Components', instances.data ? instanceTable(own, 'Component') : loading(instances.error?.message)),
    section(['Latest tasks', link(withQuery('#/tasks', { node: node.node }), 'All')],
      tasks ? taskTable(factsOf(tasks), empty('No task has run here')) : loading()),
  ];
}
