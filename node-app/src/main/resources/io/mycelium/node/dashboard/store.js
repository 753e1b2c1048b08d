// Views name the answers that they show. The store polls those, and draws again when one arrives.
import { isLoggedIn, request } from './api.js';

const FORGET_MS = 60_000;
const entries = new Map();
let frame = 0;
let drawing = () => {};
let scheduled = false;

/** Thrown by a view whose first answer has not come. */
export class Pending extends Error {}

export function onRedraw(draw) {
  drawing = draw;
}

export function redraw() {
  if (!scheduled) {
    scheduled = true;
    setTimeout(() => {
      scheduled = false;
      frame++;
      drawing();
    });
  }
}

/**
 * The latest `data` and `error` of a path. Paths that share a `slot` replace each other: the old
 * data stays, marked `outdated`, and one request at a time is under way. `every` may be a function of
 * the data.
 */
export function watch(path, { every = 2000, slot = path, limitMs = 300_000, asText = false } = {}) {
  if (!entries.has(slot)) {
    entries.set(slot, {});
  }
  const entry = Object.assign(entries.get(slot), { path, every, limitMs, asText, frame });
  entry.shownAt = Date.now();
  entry.outdated = entry.loaded !== path;
  poll(entry);
  return entry;
}

/** The data of these entries; ends the view if one has none. */
export function need(...needed) {
  const missing = needed.filter((entry) => entry.data === undefined);
  if (missing.length > 0) {
    throw missing.find((entry) => entry.error && !entry.outdated)?.error ?? new Pending();
  }
  return needed.map((entry) => entry.data);
}

/** The facts of the resources in an answer. */
export const factsOf = (answer) => answer?.items.map((item) => item.facts) ?? [];

/** Why data on the screen is no longer current, if some is not. */
export const trouble = () =>
  [...entries.values()].find((is) => is.frame === frame && is.data && is.error)?.error;

export function refresh() {
  entries.forEach((entry) => (entry.endedAt = 0));
  redraw();
}

export function forget() {
  entries.clear();
}

function isDue({ path, loaded, endedAt, tookMs, every, data, error }) {
  const interval = typeof every === 'function' ? every(data) : every;
  // A slow node is asked less often.
  const pause = error?.passing ? 2000 : interval && interval + Math.min(tookMs, 10_000);
  return loaded !== path || !endedAt || Date.now() - endedAt >= pause;
}

async function poll(entry) {
  const { path } = entry;
  const begun = Date.now();
  const { busy } = entry;
  // A quick request may finish, so that a slider shows answers while it moves.
  if (busy && busy.path !== path && begun - busy.begun > 1000) {
    busy.stop.abort();
  }
  if (busy || !isDue(entry) || !isLoggedIn()) {
    return;
  }
  const stop = new AbortController();
  entry.busy = { path, begun, stop };
  try {
    const answer = await request(path, { limitMs: entry.limitMs, signal: stop.signal, binary: entry.asText });
    entry.data = entry.asText ? await answer.text() : answer;
    entry.error = undefined;
  } catch (error) {
    if (stop.signal.aborted) {
      entry.busy = false;
      return;
    }
    entry.data = error.passing && entry.loaded === path ? entry.data : undefined;
    entry.error = error;
  }
  Object.assign(entry, { loaded: path, endedAt: Date.now(), tookMs: Date.now() - begun, busy: false });
  redraw();
}

setInterval(() => {
  for (const [slot, entry] of entries) {
    if (entry.frame !== frame && Date.now() - entry.shownAt > FORGET_MS) {
      entries.delete(slot);
    } else if (entry.frame === frame && !document.hidden) {
      poll(entry);
    }
  }
}, 250);
