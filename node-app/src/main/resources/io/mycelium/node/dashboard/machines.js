// Virtual machines. Each is a task of vm-manager, whose progress text has the state of the guest.
import { withQuery } from './api.js';
import { byText, headline, named, plural } from './format.js';
import { factsOf, need, watch } from './store.js';
import { badge, commas, el, empty, header, nodeLink, table, taskLink, when, whyLink } from './ui.js';

const OF_TASK = { submitted: 'waiting', running: 'running', cancelling: 'stopping', succeeded: 'stopped', cancelled: 'stopped', failed: 'failed' };

function machine(task) {
  const progress = task.state === 'running' && /^([a-z]+)(?:; replicas: ([0-9a-f ]+))?(?:; (.*))?$/s.exec(task.reason);
  return {
    ...task,
    name: /^vm\.([a-z0-9-]+)\.\d+$/.exec(task.task)?.[1] ?? task.task,
    state: progress?.[1] ?? OF_TASK[task.state] ?? 'starting',
    replicas: progress?.[2]?.split(' ') ?? [],
    detail: progress ? progress[3] ?? '' : headline(task.reason),
  };
}

export function machinesView() {
  const list = (parameters) => watch(withQuery('/v1/tasks', { component: 'vm-manager', order: 'newest', ...parameters }), { every: 3000 });
  // The open ones by state, since any number of finished operations may be newer.
  const answers = need(...['running', 'submitted', 'placed'].map((state) => list({ state })), list({ search: 'vm.', limit: 50 }));
  const newest = new Map();
  for (const each of answers.flatMap(factsOf).filter((task) => task.kind === 'host-virtual-machine').map(machine)) {
    newest.set(each.name, newest.get(each.name) ?? each);
  }
  const machines = [...newest.values()].sort(byText((is) => is.name));
  return [
    header('Virtual machines', `${plural(machines.length, 'machine')}, ${machines.filter((is) => is.state === 'running').length} running`),
    table(machines, (is) => is.name, [
      ['Machine', (is) => el('strong', is.name), 'nowrap'],
      ['State', (is) => badge(is.state)],
      ['Node', (is) => nodeLink(is.node), 'nowrap'],
      ['Replicas', (is) => commas(is.replicas.map(nodeLink))],
      ['Started', (is) => when(is.submitted), 'nowrap'],
      ['Task', (is) => taskLink(is.task), 'nowrap'],
      ['Detail', (is) => named(is.detail), 'detail'],
      ['', (is) => whyLink('tasks', is.task), 'right'],
    ], empty('No virtual machines', ['Start one with ', el('code', 'mycelium vm start'), '.'])),
  ];
}
