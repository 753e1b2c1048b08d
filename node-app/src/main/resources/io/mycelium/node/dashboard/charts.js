// Throughput, queue and failures over time.
import { withQuery } from './api.js';
import { count, duration, localTime, sum } from './format.js';
import { watch } from './store.js';
import { el } from './ui.js';

function chart(activity, { title, values, kind, summary, noun }) {
  const from = Date.parse(activity.from);
  const step = (Date.parse(activity.to) - from) / values.length;
  const most = Math.max(1, ...values);
  return el('figure.card.chart', { class: kind },
    el('figcaption', el('strong', title), el('span.muted', summary)),
    el('.bars', { role: 'img', 'aria-label': `${title}: ${summary}` }, values.map((value, index) => el('span', {
      title: `${count(value)} ${noun} in the ${duration(step)} from ${localTime(from + index * step)}`,
      style: { height: `${value && 4 + 96 * value / most}%` },
    }))),
    el('.axis', el('span', `${duration(step * values.length)} ago`), el('span', 'now')));
}

/** The charts for the tasks of a component, or of all, since a time. */
export function charts({ since, component }) {
  const activity = watch(withQuery('/v1/task-activity', { since, component }), { every: 5000, slot: 'activity' }).data;
  const total = (values) => count(sum(values, (value) => value));
  return activity && el('.charts', [
    { title: 'Throughput', values: activity.succeeded, kind: 'good', noun: 'succeeded', summary: `${total(activity.succeeded)} succeeded` },
    { title: 'Queue', values: activity.open, kind: 'busy', noun: 'waited or ran', summary: `up to ${count(Math.max(...activity.open))} open` },
    { title: 'Failures', values: activity.failed, kind: 'bad', noun: 'failed', summary: `${total(activity.failed)} failed` },
  ].map((each) => chart(activity, each)));
}
