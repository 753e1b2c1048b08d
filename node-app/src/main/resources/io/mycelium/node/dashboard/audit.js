// The fleet at any past time.
import { withQuery } from './api.js';
import { count, duration, localIso, localTime, nodeName, plural, sum } from './format.js';
import { isLoaded, zones } from './nodes.js';
import { route, setQuery } from './route.js';
import { factsOf, need, watch } from './store.js';
import { taskFilters, taskPage, taskQuery } from './tasks.js';
import { el, empty, header, loading, notes, section, tile } from './ui.js';
import { verification } from './verification.js';

const setTime = (ms) => setQuery({ at: new Date(ms).toISOString() });

function slider(period, at) {
  const [from, to] = [Date.parse(period.from), Date.parse(period.to)];
  const time = at ? Date.parse(at) : to;
  const fraction = (ms) => (ms - from) / Math.max(1, to - from);
  const most = Math.max(1, ...period.changes);
  const exact = (event) => {
    const typed = Date.parse(event.target.value);
    // The field has no milliseconds.
    const isInLog = typed >= from - 1000 && typed <= to;
    event.target.setCustomValidity(isInLog ? '' : `The log runs from ${localTime(from)} to now; enter a time between them.`);
    if (event.target.reportValidity()) setTime(Math.max(typed, from));
  };
  const showTime = (input) => {
    if (input && input !== document.activeElement) {
      input.value = localIso(time).slice(0, 19);
      input.setCustomValidity('');
    }
  };
  return el('.card.slider',
    el('header',
      el('', el('strong', localTime(time)), el('span.muted', at ? ` ${duration(to - time)} ago` : ' now')),
      el('.actions',
        el('input', { type: 'datetime-local', step: 1, 'aria-label': 'Go to a time', onChange: exact, ref: showTime }),
        el('button', { onClick: () => setQuery({ at: '' }), disabled: !at }, 'Back to now'))),
    el('.activity',
      period.changes.map((changes, index) => el('span', {
        class: index / period.changes.length <= fraction(time) && 'past',
        style: { height: `${changes && 8 + 92 * Math.sqrt(changes / most)}%` },
      })),
      period.losses.map((loss) => {
        const label = `${nodeName(loss.node)} was lost at ${localTime(loss.time)}`;
        return el('button.loss', {
          title: label, 'aria-label': label, style: { left: `${100 * fraction(Date.parse(loss.time))}%` },
          onClick: () => setQuery({ at: loss.time }),
        });
      })),
    el('input', {
      type: 'range', id: 'time', min: 0, max: 1000, value: Math.round(1000 * fraction(time)),
      'aria-label': 'Time', 'aria-valuetext': localTime(time),
      onInput: ({ target }) => (target.value === target.max ? setQuery({ at: '' }) : setTime(from + (to - from) * target.value / 1000)),
    }),
    el('.axis', el('span', localTime(from)),
      el('span.legend', el('span.dot.good'), 'changes', el('span.dot.bad'), 'node lost'), el('span', 'now')));
}

function fleetThen(past, at) {
  const nodes = factsOf({ items: past.nodes }).map((node) => (node.stopped ? { ...node, state: 'stopped' } : node));
  const instances = factsOf({ items: past.instances }).filter((instance) => !nodes.some((node) => node.stopped && node.node === instance.node));
  const loaded = instances.filter(isLoaded);
  const tasks = (...states) => count(sum(states, (state) => past['task-counts'][state] ?? 0));
  const inState = (state) => nodes.filter((node) => node.state === state).length;
  const releases = factsOf(watch('/v1/releases?order=newest', { every: 15_000 }).data);
  // The counts are those of the whole fleet.
  const isFiltered = ['search', 'component', 'node', 'since'].some((name) => route.query[name]);
  const by = (fact) => releases.filter((release) => Date.parse(release[fact]) <= Date.parse(at)).length;
  return [
    el('.tiles',
      tile('Nodes up', `${inState('up')} of ${nodes.length}`, `${inState('drained')} drained, ${inState('stopped')} stopped, ${inState('lost')} lost`),
      tile('Tasks running', tasks('running', 'cancelling'), `${tasks('submitted', 'placed')} waiting, ${tasks('failed')} failed`),
      tile('Instances loaded', count(loaded.length), plural(sum(loaded, (is) => is.leases), 'lease')),
      tile('Releases', count(by('time')), `${by('withdrawn-time')} withdrawn`)),
    nodes.length ? zones(nodes, instances, { at }) : empty('No node had joined yet'),
    section('Tasks', taskFilters(isFiltered ? undefined : past['task-counts']), taskPage(past.tasks, at)),
    el('p.note', 'A node that has crashed counts as up until its loss is recorded.'),
    notes(past.notes),
  ];
}

export function auditView() {
  const { at } = route.query;
  const entry = watch(withQuery('/v1/audit/timeline', { time: at, ...taskQuery(20) }), {
    slot: 'timeline',
    every: (data) => (data?.replayed ? Infinity : data && !data.period ? 0 : at ? 10_000 : 2000),
  });
  const proof = verification();
  const [past] = need(entry);
  const head = header('Audit', 'Move the slider to see the fleet as it was, and choose a node, component or task to see why');
  if (!past.period) {
    return [head, loading(`Reading the event log: ${count(past['indexed-events'])} events so far`), proof];
  }
  // The address may also say -2h, which the node has resolved.
  const time = at && (/^\d{4}-.*Z$/.test(at) && Date.parse(at) ? at : past.time);
  return [
    head,
    slider(past.period, time),
    el('', { 'aria-busy': entry.outdated, 'data-time': past.time }, fleetThen(past, past.time)),
    proof,
  ];
}
