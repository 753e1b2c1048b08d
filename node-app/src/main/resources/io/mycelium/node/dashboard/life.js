// The life of a component on each node, as lines in time: its files, its slot and its leases.
import { path } from './api.js';
import { byText, duration, isoMs, localTime, named, nodeName, now, plural } from './format.js';
import { watch } from './store.js';
import { el, nodeLink, section } from './ui.js';

const MAX_NODES = 12;
const ON_DISK = { downloading: 'warn', cached: 'plain' };
const IN_MEMORY = { loading: 'warn', loaded: 'good', unloading: 'warn' };
const LEGEND = [['warn', 'downloading, loading or unloading'], ['plain', 'on disk'], ['good', 'loaded'], ['busy', 'leases']];

/** When the files of an unused version go, unless the node has said why they stay. */
function fate({ version, from }, instance, releases) {
  const { detail } = instance.bundles.find((is) => is.version === version) ?? {};
  const end = Date.parse(from) + isoMs(releases.find((is) => is.release.endsWith(`@${version}`))?.retention ?? '');
  return end > now() ? `The retention of the files of ${version} ends in ${duration(end - now())}.` : `The files of ${version}: ${named(detail ?? 'unknown')}.`;
}

function lanes({ instance, life }, releases, start, length) {
  const place = (from, to) => ({ left: `${100 * (from - start) / length}%`, width: `${100 * (to - from) / length}%` });
  const bars = (tones) => life.stages.filter((is) => is.stage in tones).map(({ stage, version, from, to }) => {
    const [begin, end] = [Date.parse(from), to ? Date.parse(to) : start + length];
    return el('span', { class: tones[stage], title: `${version} ${stage} for ${duration(end - begin)}`, style: place(begin, end) });
  });
  const most = Math.max(0, ...life.leases.map((is) => is.leases));
  const steps = life.leases.map(({ from, leases }, index) => leases > 0 && el('span.busy', {
    title: plural(leases, 'lease'),
    style: { ...place(Date.parse(from), Date.parse(life.leases[index + 1]?.from) || start + length), height: `${100 * leases / most}%` },
  }));
  const notes = life.stages.filter((is) => is.stage === 'retained' && !is.to).map((is) => fate(is, instance, releases));
  return el('.life', { key: instance.node },
    el('strong', nodeLink(instance.node)),
    el('span.muted', 'Files'), el('.lane', bars(ON_DISK)),
    el('span.muted', 'Memory'), el('.lane', bars(IN_MEMORY)),
    el('span.muted', `Leases, up to ${most}`), el('.lane.counts', steps),
    [...notes, life.cut && 'Stages and leases that began before the last 2,000 events are not drawn.'].map((text) => text && el('p.note', text)));
}

export function lifeOf(name, instances, releases) {
  const lives = instances.toSorted(byText((is) => nodeName(is.node))).slice(0, MAX_NODES)
    .map((instance) => ({ instance, life: watch(path`/v1/components/${name}/life/${instance.node}`, { every: 3000 }).data }))
    .filter(({ life }) => life && life.stages.length + life.leases.length > 0);
  const times = lives.flatMap(({ life }) => [...life.stages, ...life.leases]).map((is) => Date.parse(is.from));
  const start = times.reduce((first, time) => Math.min(first, time), now());
  const length = times.reduce((last, time) => Math.max(last, time), now()) - start || 1;
  return lives.length > 0 && section(['Life', instances.length > MAX_NODES && el('span.muted', `on ${MAX_NODES} of ${instances.length} nodes`)],
    el('.card.lives', lives.map((each) => lanes(each, releases, start, length)),
      el('.axis', el('span', localTime(start)), el('span', 'now')),
      el('.axis', el('span.legend', LEGEND.map(([kind, label]) => [el('span.dot', { class: kind }), label])))));
}
