// What programs have used: one attempt, the items of a job or step, and a run's time line.
import { path } from './api.js';
import { bytes, count, duration, localTime, now, plural } from './format.js';
import { el, facts, none, section, table, tone } from './ui.js';

const time = (ms) => (ms >= 60_000 && ms < 3_600_000 ? `${duration(ms)} ${Math.floor(ms / 1000) % 60} s` : duration(ms));
const FIGURES = [['duration-ms', 'Duration', time], ['processor-ms', 'Processor time', time], ['peak-memory-bytes', 'Peak memory', bytes]];
const SAMPLED = 'A sampled figure may be too low.';
/** A step with more lanes names only its longest item and the failed ones. */
const MAX_NAMED = 10;

const note = (text) => text && el('p.note', text);
const missing = (why) => note(why && `Missing figures: ${why}.`);

/** Rows of `[label, text]` for the figures that an attempt has. */
export const figures = (usage) => FIGURES.filter(([key]) => key in usage)
  .map(([key, label, text]) => [label, text(usage[key]) + (usage.sampled.includes(key) ? ' (sampled)' : '')]);

export const attemptUsage = (usage) => usage && section('Usage', el('.used',
  figures(usage).length > 0 && facts(...figures(usage)), usage.sampled.length > 0 && note(SAMPLED), missing(usage.missing)));

function spread(usage, key, text) {
  if (!usage[key]) return none();
  const { median, max, items, sampled, approximate } = usage[key];
  const remarks = [items < usage.items && `${count(items)} measured`, sampled > 0 && `${count(sampled)} sampled`].filter(Boolean);
  return [`median ${approximate ? 'about ' : ''}${text(median)}, maximum ${text(max)}`, remarks.length > 0 && el('.muted', remarks.join(', '))];
}

/** Takes resources: one job, or the steps of a run. */
export function summaries(title, all) {
  const rows = all.filter(({ facts: usage }) => usage.items > 0);
  const unread = rows.reduce((total, row) => total + row.facts.unread, 0);
  return rows.length > 0 && section('Usage', el('.used',
    table(rows, (row) => row.name, [[title, (row) => row.name, 'item'], ['Ended items', (row) => [count(row.facts.items), row.facts.reused > 0 && el('.muted', `${count(row.facts.reused)} reused`)]],
      ...FIGURES.map(([key, label, text]) => [label, (row) => spread(row.facts, key, text)])]),
    rows.some((row) => row.facts.reused > 0) && note('Reused items count with the figures of the earlier work.'),
    unread > 0 && note(`These figures do not cover ${plural(unread, 'ended item')} yet.`),
    rows.some((row) => FIGURES.some(([key]) => row.facts[key]?.sampled > 0)) && note(SAMPLED),
    missing([...new Set(rows.flatMap((row) => row.facts.missing?.split('; ') ?? []))].join('; '))));
}

/** One lane for each item that the node has chosen; `steps` has their counts. */
export function timeLine(usages, steps) {
  const drawn = usages.filter((step) => step.facts.spans?.length > 0);
  const spans = drawn.flatMap((step) => step.facts.spans);
  const startOf = (span) => Date.parse(span.started);
  const endOf = (span) => Math.max(startOf(span), span.ended ? Date.parse(span.ended) : now());
  const from = Math.min(...spans.map(startOf));
  const length = Math.max(1, Math.max(...spans.map(endOf)) - from);

  const lengthOf = (span) => endOf(span) - startOf(span);

  function lane(step, span, isNamed) {
    const state = span.state === 'running' && span.ended ? 'was running' : span.state;
    const label = `${span.item || step.name}: ${state}, ${duration(lengthOf(span))}`;
    return el('a.span', { key: `${span.item} ${span.task}`, class: !isNamed && 'dense', href: path`#/tasks/${span.task}`, title: label, 'aria-label': label },
      el('span.name', isNamed && (span.item || el('strong', step.name))),
      el('.lane', el('span', { class: tone(state), style: { left: `${100 * (startOf(span) - from) / length}%`, width: `${100 * lengthOf(span) / length}%` } })));
  }

  function row(step) {
    const { ran = 0, failed = 0, running = 0 } = steps.find((each) => each.step === step.name) ?? {};
    const [shown, started] = [step.facts.spans.length, ran + failed + running];
    const longest = step.facts.spans.reduce((most, span) => (lengthOf(span) > lengthOf(most) ? span : most));
    return el('.spans', { key: step.name },
      step.facts.spans.some((span) => span.item) && el('', el('strong', step.name), shown < started && el('span.muted', ` ${shown} of ${plural(started, 'item')}`)),
      step.facts.spans.map((span) => lane(step, span, shown <= MAX_NAMED || span === longest || span.state === 'failed')));
  }

  return spans.length > 0 && section('Time line', el('.card.time-line', drawn.map(row),
    el('.axis', el('span', localTime(from)), el('span', `+${duration(length)}`))),
  steps.some((step) => step.reused > 0) && note('Reused items are not drawn.'));
}
