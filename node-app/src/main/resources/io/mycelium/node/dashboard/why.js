// The events that led to the state of a task, a job, a schedule, a service, an instance or a node.
import { path, withQuery } from './api.js';
import { capital, localIso, localTime, named, nodeName } from './format.js';
import { KINDS } from './kinds.js';
import { route } from './route.js';
import { factsOf, need, watch } from './store.js';
import { el, empty, header, link, notes, notice } from './ui.js';

function tone(type) {
  if (/lost|failed|leaked|died|voided|quarantined|expired|reverted/.test(type)) return 'bad';
  if (/succeeded|activated|cached|promoted/.test(type)) return 'good';
  return type.startsWith('task.') ? 'busy' : 'plain';
}

function subject(kind, name) {
  const [node, component] = name.split('/');
  switch (kind) {
    case 'tasks': return [path`tasks/${name}`, `Task ${name}`, path`#/tasks/${name}`];
    case 'jobs': return [path`jobs/${name}`, `Job ${name}`, path`#/jobs/${name}`];
    case 'schedules': return [path`schedules/${name}`, `Schedule ${name}`, path`#/schedules/${name}`];
    case 'services': return [path`services/${name}`, `Service ${name}`, path`#/services/${name}`];
    case 'residents': return [path`residents/${name}`, `Resident ${name}`, path`#/residents/${name}`];
    case 'nodes': return [path`nodes/${name}`, nodeName(name), path`#/nodes/${name}`];
    case 'instances': return [path`instances/${node}/${component}`, `${component} on ${nodeName(node)}`, path`#/components/${component}`];
    default: return KINDS.some((is) => is.work && is.name === kind) ? [path`${kind}/${name}`, `${capital(kind.slice(0, -1))} ${name}`, path`#/${kind}`] : [];
  }
}

export function whyView(kind, name = '') {
  const [asked, title, present] = subject(kind, name);
  if (!asked) {
    return [header('Not found'), empty('Causes are known of tasks, jobs, schedules, services, instances and nodes')];
  }
  const { at } = route.query;
  // Each answer is a replay, of which a node runs only two at a time.
  const [answer] = need(watch(withQuery(`/v1/audit/why/${asked}`, { at }), { every: at ? Infinity : 10_000 }));
  return [
    header(`Why: ${title}`, 'The events that led here, the earliest first. A time leads to the fleet at that moment.', link(present, 'Show as it is now')),
    notice('plain', named(answer.summary).replace(answer.time, localTime(answer.time))),
    el('ol.card.steps', factsOf(answer).map((step) => el('li', { key: step.index },
      el('a', { href: withQuery('#/audit', { at: step.at }), title: localTime(step.at) }, localIso(step.at).slice(5).replace('T', ' ')),
      el('span.dot', { class: tone(step.type) }),
      el('span', named(step.says))))),
    notes(answer.notes.map(named)),
  ];
}
