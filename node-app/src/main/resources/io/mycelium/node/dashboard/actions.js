// Changes of the fleet: their buttons, the question before them, and the message after them.
import { request } from './api.js';
import { capital, named } from './format.js';
import { redraw, refresh, watch } from './store.js';
import { el } from './ui.js';

let asked;
let toast;
let toastTimer;

/** The logged-in principal. Polled often, since the answer also shows that the node is up. */
export const whoami = () => watch('/v1/whoami', { limitMs: 8000 });

export const mayAct = () => ['OPERATOR', 'ADMIN'].includes(whoami().data?.role.toUpperCase());

/** A login that is limited to components can't change nodes or read the event log. */
export const isLimited = () => whoami().data?.components?.length > 0;

export function tell(kind, text) {
  toast = { kind, text };
  clearTimeout(toastTimer);
  if (kind !== 'bad') {
    toastTimer = setTimeout(dismiss, 5000);
  }
  redraw();
}

function dismiss() {
  toast = undefined;
  redraw();
}

/** An error concerns the view in which it arose. */
export function dismissError() {
  if (toast?.kind === 'bad') dismiss();
}

/** Sends a change. One that starts work on the node, as a drain does, is repeated until that ends. */
async function finish(path, body) {
  let work;
  do {
    work = (await request(path, { method: 'POST', body }))?.facts?.work;
  } while (work?.state === 'running');
  return work;
}

/** Sends a change, and says how it went. Returns whether it is done. */
export async function act(path, done, body) {
  try {
    const work = await finish(path, body);
    const problems = work ? [...work.notes, work.reason].filter(Boolean).join('. ') : '';
    tell(...(problems ? ['bad', `${done} But ${named(problems)}.`] : ['good', done]));
    return true;
  } catch (error) {
    const doubt = error.status === 0 ? '; the change may have been made' : '';
    tell('bad', `${capital(named(error.message))}${doubt}.`);
    return false;
  } finally {
    refresh();
  }
}

/** Sends one change after the other, and names the first that is refused. */
async function actOnEach(paths, done) {
  const failures = [];
  for (const path of paths) {
    await request(path, { method: 'POST' }).catch((error) => failures.push(error.message));
  }
  tell(...(failures.length ? ['bad', `${failures.length} of ${paths.length} have failed. ${capital(named(failures[0]))}.`] : ['good', done]));
  refresh();
}

/** A button for operators, for one `path` or several `paths`; with a `question` it asks first. */
export function action({ label, path, paths, done, question, effect, danger, after }) {
  const run = () => (paths ? actOnEach(paths, done) : act(path, done)).then(after);
  const onClick = () => {
    if (question) {
      asked = { label, run, question, effect, danger };
      redraw();
    } else {
      run();
    }
  };
  return mayAct() && el('button', { onClick, class: danger && 'danger' }, label);
}

function dialog({ label, run, question, effect, danger }) {
  const close = (event) => event.target.closest('dialog').close();
  return el('dialog', {
    'aria-labelledby': 'question',
    ref: showModal,
    onClose: () => {
      asked = undefined;
      redraw();
    },
  },
  el('h2', { id: 'question' }, question),
  el('p.muted', effect),
  el('.actions',
    el('button', { onClick: close }, 'Back'),
    el('button.primary', {
      class: danger && 'danger',
      onClick: (event) => {
        close(event);
        run();
      },
    }, label)));
}

function showModal(element) {
  // The element is in the document only after this drawing.
  queueMicrotask(() => element?.showModal());
}

export const overlays = () => [
  asked && dialog(asked),
  el('.toasts', { role: 'status' }, toast && el('.toast', { class: toast.kind },
    el('span', toast.text), el('button.quiet', { onClick: dismiss, 'aria-label': 'Dismiss' }, '×'))),
];
