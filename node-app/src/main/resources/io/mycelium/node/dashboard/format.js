// Numbers, times and ids as text.

const nodeNames = new Map();
const zoneName = new Intl.DateTimeFormat('en-GB', { timeZoneName: 'short' });
let clockOffsetMs = 0;
let clockReading;

/** Takes an entry of the store with the node's time. The browser's clock may be wrong. */
export function learnClock({ data, endedAt, tookMs }) {
  if (data && data !== clockReading) {
    clockReading = data;
    clockOffsetMs = Date.parse(data.time) - (endedAt || Date.now()) + Math.min(tookMs, 1000) / 2;
  }
}

/** The time by the node's clock. */
export const now = () => Date.now() + clockOffsetMs;

export const count = (number) => number.toLocaleString('en-US');

export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

export const sum = (items, value) => items.reduce((total, item) => total + value(item), 0);

export const words = (name) => name.replaceAll('-', ' ');

export const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);

export const byText = (text) => (a, b) => text(a).localeCompare(text(b), 'en', { numeric: true });

export function groups(items, key) {
  const all = new Map();
  for (const item of items) {
    all.set(key(item), [...(all.get(key(item)) ?? []), item]);
  }
  return all;
}

export function bytes(number) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, number)) / 10));
  const value = number / 1024 ** power;
  const digits = value < 10 && !Number.isInteger(value) ? 1 : 0;
  return `${value.toFixed(digits)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

export function duration(ms) {
  const seconds = Math.max(0, ms) / 1000;
  if (seconds < 1) return `${Math.round(seconds * 1000)} ms`;
  if (seconds < 60) return `${seconds.toFixed(seconds < 10 ? 1 : 0)} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 86_400) return `${Math.floor(seconds / 3600)} h ${Math.floor(seconds / 60) % 60} min`.replace(' 0 min', '');
  return `${Math.floor(seconds / 86_400)} d ${Math.floor(seconds / 3600) % 24} h`.replace(' 0 h', '');
}

export function ago(time) {
  const ms = now() - Date.parse(time);
  return ms < 10_000 ? 'just now' : `${duration(ms)} ago`;
}

/** In the browser's time zone: 2026-03-01T14:00:00.250 */
export function localIso(time) {
  const date = new Date(time);
  return new Date(date - date.getTimezoneOffset() * 60_000).toISOString().slice(0, -1);
}

export const zone = (time) => zoneName.formatToParts(new Date(time)).find((part) => part.type === 'timeZoneName').value;

export const localTime = (time) => `${localIso(time).slice(0, 19).replace('T', ' ')} ${zone(time)}`;

export const shortId = (id) => id.slice(0, 12);

export function learnNames(nodes) {
  nodes.filter((node) => node.name).forEach((node) => nodeNames.set(node.node, node.name));
}

export const nodeName = (id) => nodeNames.get(id) ?? shortId(id);

/** The id of the node with this name, if there is one. */
export const nodeNamed = (name) => [...nodeNames].find(([, each]) => each === name)?.[0];

/** The milliseconds of a duration such as PT2M8S; NaN for another text. */
export function isoMs(text) {
  const [whole, hours = 0, minutes = 0, seconds = 0] = /^PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(text) ?? [];
  return whole ? 1000 * (3600 * hours + 60 * minutes + Number(seconds)) : NaN;
}

/** A message of the fleet, with the names of nodes for their ids and other ids shortened. */
export const named = (text, other = shortId) =>
  text.replace(/(\b[Nn]ode (?:peer:)?)?\b([0-9a-f]{64})\b/g, (_, prefix, id) =>
    nodeNames.get(id) ?? (prefix ?? '') + other(id))
    .replace(/(?<=placed on )[0-9a-f]{12}\b/g, (start) => [...nodeNames].find(([id]) => id.startsWith(start))?.[1] ?? start)
    .replace(/(?<=\bbackoff (?:of )?)PT[\dHM.]*[HMS]/g, (iso) => duration(isoMs(iso)));

/** The first line of a reason, without the code or the class of an exception that has a message. */
export const headline = (reason) => named(reason.split('\n', 1)[0]).replace(/^((\w+\.)+[\w$]+(Exception|Error):|\[[a-z0-9-]+]) /, '');
