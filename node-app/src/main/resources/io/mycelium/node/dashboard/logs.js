// The logs of a task's attempts.
import { path, request } from './api.js';
import { downloadButton } from './files.js';
import { localTime, plural, zone } from './format.js';
import { route, setQuery } from './route.js';
import { redraw, watch } from './store.js';
import { el, empty, loading, notice } from './ui.js';

const SHOWN_LINES = 200;
const SHOWN_ATTEMPTS = 5;

async function wholeLog(base) {
  const parts = [];
  for (let page = { next: 0, more: true }, after = 0; page.more;) {
    page = await request(`${base}&after=${after}`);
    parts.push(page.items.map(({ facts }) => `${facts.time ?? ''} ${facts.line}\n`).join(''));
    // The index of a late attempt is too large for a number.
    after = page.items.at(-1)?.name ?? page.next;
  }
  return parts;
}

/** The lines of a log that its reader has scrolled up in, which stay until they return to its end. */
let held;
addEventListener('hashchange', () => (held = undefined));

function onScroll({ target }, base, lines) {
  // The column is reversed, so its end is at zero.
  const isAtEnd = target.scrollTop > -4;
  if (isAtEnd === (held?.base === base)) {
    held = isAtEnd ? undefined : { base, lines };
    redraw();
  }
}

function attemptLog(task, { attempt, ended }) {
  const base = path`/v1/tasks/${task}/log?attempt=${attempt}`;
  const { data, error } = watch(`${base}&tail=${SHOWN_LINES}`, { every: (page) => (ended && page?.ended ? 30_000 : 1000) });
  const isHeld = held?.base === base;
  const lines = isHeld ? held.lines : data?.items ?? [];
  return el('.attempt-log', { key: attempt },
    el('header', el('strong', `Attempt ${attempt}`),
      lines[0]?.facts.time && el('span.muted', `Times in ${zone(lines[0].facts.time)}`),
      (lines.length >= SHOWN_LINES || data?.more) && el('span.muted', `From the last ${plural(SHOWN_LINES, 'line')}`),
      isHeld && !ended && el('span.muted', 'Scroll to the end for newer lines'),
      lines.length > 0 && downloadButton(`${task}-${attempt}.log`, () => wholeLog(base))),
    !data && (error ? notice('bad', error.message) : loading()),
    data && lines.length === 0 && el('p.muted', 'No log lines'),
    // The reversed column keeps the view at the end until the reader scrolls.
    lines.length > 0 && el('.card.log', { tabIndex: 0, role: 'log', 'aria-label': `Log of attempt ${attempt}`, onScroll: (event) => onScroll(event, base, lines) },
      el('', lines.map(({ facts }) => el('', { class: facts.notice && 'muted' },
        facts.time && el('time.muted', { dateTime: facts.time, title: localTime(facts.time) }, `${localTime(facts.time).slice(11, 19)} `),
        facts.line)))));
}

/** The logs of the attempts that have run, newest first. */
export function logs(task, attempts) {
  const ran = attempts.filter((attempt) => attempt.running).reverse();
  const shown = route.query.logs === 'all' ? ran : ran.slice(0, SHOWN_ATTEMPTS);
  return ran.length === 0 ? empty('No log lines') : [
    shown.map((attempt) => attemptLog(task, attempt)),
    shown.length < ran.length && el('button', { onClick: () => setQuery({ logs: 'all' }) }, `Show ${plural(ran.length - shown.length, 'earlier attempt')}`),
  ];
}
