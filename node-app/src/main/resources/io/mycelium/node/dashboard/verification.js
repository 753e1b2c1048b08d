// Whether the event log is unchanged: its last verification, and the checkpoints of the nodes.
import { tell } from './actions.js';
import { request } from './api.js';
import { capital, count, named, nodeName } from './format.js';
import { factsOf, redraw, refresh, watch } from './store.js';
import { badge, el, notes, notice, section, when } from './ui.js';

let running = false;

async function verify() {
  running = true;
  redraw();
  try {
    const result = await request('/v1/audit/verify', { limitMs: 3_600_000 });
    tell(result.intact ? 'good' : 'bad', capital(named(result.summary[0])));
  } catch (error) {
    tell('bad', `${capital(named(error.message))}.`);
  }
  running = false;
  refresh();
}

function lastResult({ data, error }) {
  if (!data?.result) {
    return el('p.muted', data ? 'No node of this machine has verified the log yet.' : error?.message ?? 'Loading…');
  }
  const { result, time } = data;
  return el('',
    el('h3', badge(!result.intact ? 'not-intact' : result.omitted > 0 ? 'incomplete' : 'intact'), ` ${count(result.events)} events, verified `, when(time)),
    notes([...result.summary.slice(result.intact ? 1 : 0), ...result.notes].map((line) => capital(named(line, String)))));
}

export function verification() {
  const nodes = factsOf(watch('/v1/audit/checkpoints', { every: 30_000 }).data);
  const signed = nodes.filter((node) => node.at).sort((a, b) => b.events - a.events);
  return section('Verification', el('.card.verification',
    nodes.filter((node) => node.alarm).map((node) => notice('bad', `Alarm on ${nodeName(node.node)}: ${node.alarm}`)),
    el('header', lastResult(watch('/v1/audit/verification', { every: 10_000 })),
      el('button', { onClick: verify, disabled: running }, running ? [el('span.spinner'), 'Verifying…'] : 'Verify now')),
    signed.length > 0 && el('p.note', `Nodes that sign checkpoints: ${signed.length}. The newest covers ${count(signed[0].events)} events and was signed `, when(signed[0].at), '.')));
}
