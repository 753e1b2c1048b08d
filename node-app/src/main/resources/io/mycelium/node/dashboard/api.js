// Requests to the node, with the half of the login that the page holds.

/** The path below which a proxy serves the node; empty without one. */
const PREFIX = new URL('..', location).pathname.slice(0, -1);
const KEY = `mycelium-key${PREFIX}`;
const INTERRUPTED = `mycelium-view${PREFIX}`;
const STARTED = `mycelium-login${PREFIX}`;

/** A refusal of the node, or status 0 if it did not answer. */
export class ApiError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }

  /** Whether the same request may succeed later. */
  get passing() {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

/** Why the node has ended the login, if it has. */
export let endedBecause;

/** The view that was open when the node ended the login. A link of the command opens in another tab. */
export function takeInterruptedView() {
  const view = localStorage.getItem(INTERRUPTED);
  localStorage.removeItem(INTERRUPTED);
  return view;
}

export const isLoggedIn = () => localStorage.getItem(KEY) !== null;

async function send(path, { signal, binary, ...options }, limitMs = 30_000) {
  const signals = [signal, AbortSignal.timeout(limitMs)].filter(Boolean);
  let response, text;
  try {
    response = await fetch(path.startsWith('/') ? PREFIX + path : path, { ...options, signal: AbortSignal.any(signals) });
    if (binary && response.ok) {
      return await response.blob();
    }
    text = await response.text();
  } catch {
    throw new ApiError(0, `${location.host} does not answer`);
  }
  let body;
  try {
    body = JSON.parse(text);
  } catch {
    throw new ApiError(502, `${location.host} answered with status ${response.status} and no JSON`);
  }
  if (!response.ok) {
    throw new ApiError(response.status, body.error?.message ?? `status ${response.status}`);
  }
  return body;
}

export async function request(path, { method = 'GET', body, limitMs, signal, binary } = {}) {
  const key = localStorage.getItem(KEY) ?? '';
  try {
    return await send(path, { method, body, signal, binary, headers: { 'Mycelium-Key': key } }, limitMs);
  } catch (error) {
    // Another tab may have logged in since.
    if (error.status === 401 && localStorage.getItem(KEY) === key) {
      localStorage.removeItem(KEY);
      if (key && location.hash.startsWith('#/')) localStorage.setItem(INTERRUPTED, location.hash);
      endedBecause = error.message;
    }
    throw error;
  }
}

export async function logInWithCode(code) {
  const headers = { 'Mycelium-Code': code, 'X-Forwarded-Prefix': PREFIX };
  localStorage.setItem(KEY, (await send('login', { method: 'POST', headers })).key);
  endedBecause = undefined;
}

/** The token is sent once and not kept. */
export async function logInWithToken(token) {
  if (!/^[!-~]+$/.test(token)) {
    throw new ApiError(400, 'a token is one word of ASCII characters');
  }
  const headers = { Authorization: `Bearer ${token}` };
  await logInWithCode((await send('codes', { method: 'POST', headers })).code);
  takeInterruptedView();
}

/** The provider by which people log in; empty if there is none, and undefined if the node can't say now. */
export const provider = () => send('/v1/login', {}).then((offer) => offer.issuer, (error) => (error.passing ? undefined : ''));

const post = (path, fields) =>
  send(path, { method: 'POST', body: JSON.stringify({ ...fields, 'redirect-uri': location.origin + location.pathname }) });

/** Sends the browser to the provider. */
export async function goToProvider() {
  const { url, state, verifier } = await post('/v1/login/start');
  sessionStorage.setItem(STARTED, JSON.stringify({ state, verifier, hash: location.hash }));
  location.assign(url);
}

/** Finishes the login if the provider has sent the browser back. Only this tab's own start counts. */
export async function returnFromProvider() {
  const answer = new URLSearchParams(location.search);
  if (!answer.has('state')) {
    return;
  }
  const { state, verifier, hash = '' } = JSON.parse(sessionStorage.getItem(STARTED)) ?? {};
  sessionStorage.removeItem(STARTED);
  history.replaceState(null, '', location.pathname + hash);
  if (state !== answer.get('state')) {
    throw new ApiError(400, 'this login was not started here; log in again');
  }
  if (!answer.has('code')) {
    throw new ApiError(403, `the provider has not logged you in (${answer.get('error_description') ?? answer.get('error')})`);
  }
  await logInWithToken((await post('/v1/login/finish', { code: answer.get('code'), verifier })).facts.token);
}

/** Without the key the cookie is useless, so this holds even if the node does not answer. */
export async function logOut() {
  const headers = { 'Mycelium-Key': localStorage.getItem(KEY), 'X-Forwarded-Prefix': PREFIX };
  localStorage.removeItem(KEY);
  await send('logout', { method: 'POST', headers }, 5000);
}

/** A template tag that encodes each value as one part of a path. */
export const path = (parts, ...values) => String.raw(parts, ...values.map(encodeURIComponent));

/** A path with those parameters that have a value. */
export function withQuery(base, parameters) {
  const query = String(new URLSearchParams(Object.entries(parameters).filter(([, is]) => is)));
  return query ? `${base}?${query}` : base;
}
