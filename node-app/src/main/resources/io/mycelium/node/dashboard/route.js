// The view and its filters are in the address, after the hash: #/tasks?state=failed
import { withQuery } from './api.js';
import { redraw } from './store.js';

export const route = { base: '', parts: [], query: {} };
let saving;

function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

export function readRoute() {
  clearTimeout(saving);
  const [base, ...query] = (location.hash.startsWith('#/') ? location.hash : '#/').split('?');
  route.base = base;
  route.parts = base.split('/').slice(1).filter(Boolean).map(decoded);
  route.query = Object.fromEntries(new URLSearchParams(query.join('?')));
}

/** The address of this view with some parameters changed. */
export const changed = (parameters) => withQuery(route.base, { ...route.query, ...parameters });

/** Changes parameters without an entry in the history. Browsers limit how often that may be. */
export function setQuery(parameters) {
  route.query = { ...route.query, cursor: '', ...parameters };
  clearTimeout(saving);
  saving = setTimeout(() => history.replaceState(null, '', changed({})), 200);
  redraw();
}
