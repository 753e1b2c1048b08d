// The parts that views share. Text is only ever passed as a child, so it is never markup.
import { path, withQuery } from './api.js';
import { ago, capital, localTime, nodeName, words } from './format.js';
import { h } from './preact.js';
import { changed, route, setQuery } from './route.js';
import { explained } from './terms.js';

/** An element from `tag.class.class`, optional attributes, and children. */
export function el(selector, ...children) {
  const [tag, ...classes] = selector.split('.');
  // An element of Preact has no constructor.
  const attributes = children[0]?.constructor === Object ? children.shift() : {};
  const names = [...classes, attributes.class].filter(Boolean).join(' ');
  return h(tag || 'div', { ...attributes, class: names || undefined }, ...children);
}

const TONES = {
  good: 'up active succeeded ran reused published complete done cached intact healthy',
  busy: 'running placed preparing loading fetching downloading discovering verifying canary soak promoting starting migrating creating updating',
  warn: 'submitted waiting drained draining unloading cancelling stopping paused planned yanked barred rolling-back unreachable degraded removing',
  bad: 'lost failing failed leaked revoked quarantined rolled-back not-intact unavailable',
};

export const tone = (state) =>
  Object.keys(TONES).find((each) => TONES[each].split(' ').includes(state)) ?? 'plain';

export const badge = (state) => el('span.badge', { class: tone(state) }, words(state));

export const none = () => el('span.muted', '–');

export const link = (href, ...text) => el('a', { href }, ...text);

export const nodeLink = (id) => (id ? link(path`#/nodes/${id}`, nodeName(id)) : none());

/** The key in the id of a task that is named after its work is shortened. */
export const taskLink = (id) => link(path`#/tasks/${id}`, id.replace(/^(step\.[0-9a-f]{12})[0-9a-f]{28}(?=\.\d+$)/, '$1…'));

export const jobLink = (name) => link(path`#/jobs/${name}`, name);

export const scheduleLink = (name) => link(path`#/schedules/${name}`, name);

export const componentLink = (name) => link(path`#/components/${name}`, name);

export const commas = (items) =>
  items.length ? items.map((item, index) => [index > 0 && ', ', item]) : none();

export function whyLink(kind, name, at) {
  const href = withQuery(path`#/why/${kind}/${name}`, { at });
  return el('a.why', { href, 'aria-label': `Why: ${name.replace(/^[0-9a-f]{64}/, nodeName)}` }, 'Why?');
}

export const when = (time) =>
  time ? el('time', { dateTime: time, title: localTime(time) }, ago(time)) : none();

export const header = (title, subtitle, ...actions) =>
  el('header.page',
    el('', el('h1', { tabIndex: -1 }, title), subtitle && el('p.muted', explained(subtitle))),
    el('.actions', actions));

export const section = (title, ...content) => el('section', el('h2', title), ...content);

export const empty = (title, hint) => el('.empty', el('strong', title), hint && el('p', hint));

export const loading = (text = 'Loading…') =>
  el('.empty.loading', { role: 'status' }, el('span.spinner'), el('p', text));

export const notice = (kind, ...text) => el('.notice', { class: kind }, ...text);

export const notes = (lines) => lines.map((line) => el('p.note', line));

export function tile(label, value, detail, href) {
  return el(href ? 'a.tile' : '.tile', { href },
    el('span.muted', explained(label)), el('strong', value ?? '…'), el('span.muted', explained(detail)));
}

/** Rows of `[label, value]`; those without a value are left out. */
export const facts = (...rows) =>
  el('dl.card.facts', rows
    .filter(([, value]) => value !== undefined && value !== '' && value !== false)
    .map(([label, value]) => el('', el('dt', explained(label)), el('dd', value))));

export function meter(fraction, kind = 'good') {
  const width = `${Math.min(100, 100 * (fraction || 0))}%`;
  return el('span.meter', { 'aria-hidden': true },
    fraction > 0 && el('span', { class: kind, style: { width } }));
}

/** Columns are `[title, cell, class]`. The key of a row keeps the focus on it when rows move. */
export function table(rows, key, columns, whenEmpty) {
  if (rows.length === 0) {
    return whenEmpty;
  }
  return el('.card.scroll', el('table',
    el('thead', el('tr', columns.map(([title, , kind]) => el('th', { class: kind }, explained(title))))),
    el('tbody', rows.map((row) => el('tr', { key: key(row) },
      columns.map(([title, cell, kind]) => el('td', { class: kind, 'data-title': typeof title === 'string' ? title : '' }, cell(row))))))));
}

export const pager = ({ next }) => el('.actions.pager',
  route.query.cursor && el('a.button', { href: changed({ cursor: '' }) }, 'First'),
  next && el('a.button', { href: changed({ cursor: next }) }, 'Next'));

export function searchBox(label) {
  return el('input', {
    type: 'search', id: 'search', placeholder: label, 'aria-label': label, maxLength: 200,
    value: route.query.search ?? '',
    onInput: (event) => setQuery({ search: event.target.value }),
  });
}

/** A filter in the address; options are `[value, text]`. */
export function filter(name, options, label = name) {
  const value = route.query[name] ?? '';
  const known = !value || options.some(([each]) => each === value);
  return el('select', {
    name, value, 'aria-label': capital(label),
    onChange: (event) => setQuery({ [name]: event.target.value }),
  }, [['', `Any ${label}`], ...options, ...(known ? [] : [[value, value]])]
    .map(([each, text]) => el('option', { key: each, value: each }, text)));
}
