// The components, and one with its releases and its rollout.
import { action, isLimited, mayAct } from './actions.js';
import { path, withQuery } from './api.js';
import { bytes, capital, count, groups, named, plural, shortId, sum } from './format.js';
import { lifeOf } from './life.js';
import { instanceTable, isCached, isLoaded, liveSlots } from './nodes.js';
import { route } from './route.js';
import { factsOf, need, watch } from './store.js';
import { badge, commas, componentLink, el, empty, header, link, meter, nodeLink, none, searchBox, section, table, when } from './ui.js';

const STAGES = ['planned', 'canary', 'soak', 'promoting', 'done'];

/** A component with one release has had no rollout. */
const rolloutOf = (component) => (component.releases > 1
  ? watch(path`/v1/components/${component.component}/rollout`, { every: 3000 }).data?.facts : undefined);

const signers = (release) =>
  release ? commas(release.signers.map((key) => el('code', { title: key }, shortId(key)))) : none();

export function componentsView() {
  const [components, instances, releases] = need(
    watch('/v1/components', { every: 5000 }), watch('/v1/instances'), watch('/v1/releases?order=newest', { every: 5000 })).map(factsOf);
  const byComponent = groups(instances, (instance) => instance.component);
  const of = (component) => byComponent.get(component.component) ?? [];
  const nodes = (component, test) => (of(component).some(test) ? plural(of(component).filter(test).length, 'node') : none());
  const search = (route.query.search ?? '').trim().toLowerCase();
  return [
    header('Components', `${plural(components.length, 'component')} with ${plural(sum(components, (is) => is.releases), 'release')}`),
    el('.filters', searchBox('Search components')),
    table(components.filter((is) => is.component.includes(search)), (is) => is.component, [
      ['Component', (is) => componentLink(is.component), 'nowrap'],
      ['Latest', (is) => is.latest],
      ['Signed by', (is) => signers(releases.find((each) => each.release === `${is.component}@${is.latest}`))],
      ['Loaded on', (is) => nodes(is, isLoaded), 'nowrap'],
      ['Cached on', (is) => nodes(is, isCached), 'nowrap'],
      ['Leases', (is) => count(sum(of(is), (instance) => instance.leases)), 'right'],
      ['Rollout', (is) => {
        const rollout = rolloutOf(is);
        return rollout ? [badge(rollout.stage), ` ${rollout.from} → ${rollout.to}`] : none();
      }, 'nowrap'],
    ], search || isLimited() ? empty('No component matches') : empty('Nothing is published',
      ['Publish the bundled components with ', el('code', 'mycelium release install-bundled'), '.'])),
  ];
}

function rolloutCard(name, rollout, instances) {
  const reached = STAGES.indexOf(rollout.stage);
  const loaded = instances.filter(isLoaded);
  const updated = loaded.filter((is) => liveSlots(is).some((slot) => slot.version === rollout.to)).length;
  const progress = (label, part, whole) =>
    el('.usage.wide', el('span.muted', label), meter(part / whole, 'busy'), el('span', `${part} of ${whole}`));
  return el('.card.rollout',
    el('header', el('h3', `${rollout.from} → ${rollout.to} `, badge(rollout.stage)),
      reached >= 0 && rollout.stage !== 'done' && action({
        label: 'Abort rollout', danger: true, path: path`/v1/components/${name}/rollout/abort`, done: 'The rollout is aborted.',
        question: `Abort the rollout of ${name}?`, effect: `Nodes that have taken ${rollout.to} go back to ${rollout.from}.`,
      })),
    reached >= 0 && el('ol.stages', STAGES.map((stage, index) =>
      el('li', { class: index <= reached && 'reached', 'aria-current': index === reached ? 'step' : undefined }, capital(stage)))),
    progress('Canaries proven', rollout.proven.length, rollout.canaries.length),
    progress(`Loaded as ${rollout.to}`, updated, loaded.length),
    el('p.muted', `${capital(named(rollout.reason))}, `, when(rollout.since), '. Canaries: ', commas(rollout.canaries.map(nodeLink)),
      `. Failures: ${rollout.failures}, with a budget of ${rollout['error-budget']}.`));
}

export function componentView(name) {
  const [{ facts: component }, listed, published] = need(
    watch(path`/v1/components/${name}`, { every: 5000 }),
    watch(withQuery('/v1/instances', { component: name })),
    watch(withQuery('/v1/releases', { component: name, order: 'newest' }), { every: 5000 }));
  const instances = factsOf(listed).filter((is) => is.slots.length > 0 || is.bundles.length > 0);
  const rollout = rolloutOf(component);
  return [
    header(name, [`Latest release ${component.latest}`, component.needs?.length > 0 && `, needs ${component.needs.join(', ')}`],
      link(withQuery('#/tasks', { component: name }), 'Tasks'),
      mayAct() && el('a.button.primary', { href: withQuery('#/submit', { component: name }) }, 'Submit a task')),
    component.unresolved?.map((reason) => el('.notice.warn', reason)),
    rollout && section('Rollout', rolloutCard(name, rollout, instances)),
    lifeOf(name, instances, factsOf(published)),
    section('Nodes', instanceTable(instances, 'Node')),
    section('Releases', table(factsOf(published), (is) => is.release, [
      ['Version', (is) => is.release.split('@')[1]],
      ['State', (is) => [badge(is.state), is.reason && ` ${is.reason}`]],
      ['Published', (is) => when(is.time), 'nowrap'],
      ['Signed by', signers],
      ['Isolation', (is) => is.isolation],
      ['Size', (is) => bytes(is.size), 'right'],
      ['Memory', (is) => bytes(is['memory-bytes']), 'right'],
    ], empty('No releases'))),
  ];
}
