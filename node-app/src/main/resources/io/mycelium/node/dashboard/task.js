// One task: why it waits, its attempts, its logs, its files and its result.
import { action, isLimited, mayAct } from './actions.js';
import { path, request, withQuery } from './api.js';
import { downloadButton, fileTable } from './files.js';
import { byText, capital, duration, localTime, named, nodeName, now, plural, sum } from './format.js';
import { logs } from './logs.js';
import { route } from './route.js';
import { stepsOf } from './steps.js';
import { factsOf, need, watch } from './store.js';
import { hasEnded } from './tasks.js';
import { textBlock } from './text.js';
import { badge, commas, componentLink, el, facts, header, jobLink, link, meter, nodeLink, notice, section, table, taskLink, tone, whyLink } from './ui.js';
import { attemptUsage, figures } from './usage.js';

const ownerLinks = (owners) => commas(owners.map(({ kind, owner }) => [`${kind.slice(0, -1)} `, link(path`#/${kind}/${owner}`, owner)]));

/** The file or line of a job's item. The id of a reusable task lacks the item's number, so only the first page is searched for it. */
function itemName(id, { kind, owner } = {}) {
  if (kind !== 'jobs') {
    return undefined;
  }
  const cursor = id.startsWith(`job.${owner}.`) && Number(id.split('.').at(-1)) - 1;
  const page = watch(withQuery(path`/v1/jobs/${owner}/items`, { cursor }), { every: Infinity }).data;
  return factsOf(page).filter((is) => is.task === id).map((is) => is.item).join(', ');
}

/** The file of `audit attest`. */
const proofButton = ({ task }) => downloadButton(`${task}.proof.json`,
  async () => [JSON.stringify((await request(path`/v1/audit/attestations/tasks/${task}`, { limitMs: 3_600_000 })).proof)], `proof of ${task}`, 'Download proof');

function taskActions({ task, state, content, archived }, owners) {
  if (!hasEnded({ state })) {
    return action({
      label: 'Cancel task', danger: true, path: path`/v1/tasks/${task}/cancel`, done: `Task ${task} is told to stop.`,
      question: `Cancel task ${task}?`, effect: 'Its attempt is stopped, and no other one follows.',
    });
  }
  const { kind, owner } = owners?.[0] ?? {};
  // The task of a service or a resident runs again only through its owner.
  if (state === 'succeeded' || content === 'erased' || archived || !owners || ['services', 'residents'].includes(kind)) {
    return undefined;
  }
  if (kind === 'jobs' && ['cancelling', 'cancelled'].includes(watch(path`/v1/jobs/${owner}`, { every: 5000 }).data?.facts.state)) {
    return mayAct() && link(path`#/jobs/${owner}`, 'Retry in its job');
  }
  return action({ label: 'Retry', path: path`/v1/tasks/${task}/retry`, done: `Task ${task} runs again.` });
}

function timeline(attempts) {
  const from = Date.parse(attempts[0].waiting);
  const endOf = (attempt) => (attempt.ended ? Date.parse(attempt.ended) : Math.max(now(), Date.parse(attempt.running ?? attempt.placed)));
  const span = Math.max(1, endOf(attempts.at(-1)) - from);
  const bar = (kind, label, start, end) => el('span', {
    class: kind, title: `${label} for ${duration(end - start)}`,
    style: { left: `${100 * (start - from) / span}%`, width: `${100 * (end - start) / span}%` },
  });
  return el('.card.attempts', attempts.map((attempt) => {
    const [waiting, placed, end] = [Date.parse(attempt.waiting), Date.parse(attempt.placed), endOf(attempt)];
    const running = attempt.running ? Date.parse(attempt.running) : end;
    const pauses = (attempt.pauses ?? []).map((pause) => [Math.max(running, Date.parse(pause.from)), pause.to ? Date.parse(pause.to) : end]);
    const isPaused = pauses.length > 0 && !attempt.pauses.at(-1).to;
    const state = attempt.outcome ?? (isPaused ? 'paused' : attempt.running ? 'running' : 'preparing');
    return el('.attempt', { key: attempt.attempt },
      el('', el('strong', `Attempt ${attempt.attempt}`), ' on ', nodeLink(attempt.node)),
      el('.lane', { 'aria-hidden': true }, bar('plain', 'waited', waiting, placed), bar('warn', 'prepared', placed, running),
        attempt.running && bar(tone(attempt.outcome && attempt.outcome !== 'cancelled' ? attempt.outcome : 'running'), 'ran', running, end), pauses.map((pause) => bar('warn', 'paused', ...pause))),
      el('.right', duration(end - placed), ' ', badge(state)),
      ['lost', 'failed'].includes(attempt.outcome) && el('p.note', `Reason: ${named(attempt.reason.split('\n')[0])}`),
      pauses.length > 0 && el('p.note', `Paused for ${duration(sum(pauses, ([start, stop]) => stop - start))}`),
      attempt.usage && el('p.note', figures(attempt.usage).map((figure) => figure.join(' ')).join(', ')));
  }),
  el('.axis', el('span', localTime(from)),
    el('span.legend', [['plain', 'waiting'], ['warn', 'fetching, loading or paused'], ['busy', 'running'], ['good', 'succeeded'], ['bad', 'failed or lost']]
      .map(([kind, label]) => [el('span.dot', { class: kind }), label])),
    el('span', `+${duration(span)}`)));
}

const whyNot = (reasons) => table(Object.entries(reasons ?? {}).sort(byText(([node]) => nodeName(node))), ([node]) => node, [
  ['Node', ([node]) => nodeLink(node), 'nowrap'], ['Why not there', ([, reason]) => named(reason)]]);

/** The fact `result` has only the size of a long or binary result. */
function result(task) {
  const bytes = Uint8Array.from(atob(task['result-base64'] ?? ''), (char) => char.charCodeAt(0));
  if (bytes.length === 0 && !task.result && task.outputs?.some((file) => file.name === 'stdout')) {
    return el('p.muted', 'The result is the output file stdout.');
  }
  try {
    return textBlock(new TextDecoder('utf-8', { fatal: true }).decode(bytes) || task.result, 'result');
  } catch {
    return el('.actions', el('span.muted', `${plural(bytes.length, 'byte')} that are not text`), downloadButton(`${task.task}.result`, () => [bytes]));
  }
}

/** The input of a run is the pipeline, or JSON with it and the run's options. */
function pipelineIn(text) {
  try {
    const { text: lenient, 'strict-text': strict, ...options } = JSON.parse(text);
    return typeof (strict ?? lenient) === 'string' ? [strict ?? lenient, options] : [text, {}];
  } catch {
    return [text, {}];
  }
}

function input(task, isPipeline) {
  // The fact has only the size of a long input, which a viewer can't fetch.
  const text = isPipeline && /^\(\d+ bytes\)$/.test(task.input)
    ? watch(path`/v1/tasks/${task.task}/input`, { every: Infinity, asText: true }).data : task.input;
  if (!isPipeline || text === undefined) {
    return section('Input', textBlock(task.input, 'input'));
  }
  const [pipeline, options] = pipelineIn(text);
  return [section('Pipeline', textBlock(pipeline, 'pipeline')),
    Object.keys(options).length > 0 && section('Options', textBlock(JSON.stringify(options), 'options'))];
}

export function taskView(id) {
  const listed = watch(path`/v1/tasks/${id}/owners`, { every: 30_000 }).data;
  const owners = listed && factsOf(listed);
  const task = need(watch(path`/v1/tasks/${id}`, { every: 1000 }))[0].facts;
  // The fragment is not sent; it makes the store ask again as soon as the task changes.
  const attempts = factsOf(watch(path`/v1/tasks/${id}/attempts#${task.state}-${task.attempt}`, { slot: `attempts of ${id}` }).data);
  const waits = ['submitted', 'placed', 'preparing'].includes(task.state);
  const erased = task.content === 'erased';
  const message = task.message ?? task.reason;
  const loads = task.loads.map((load) => load.split(' ')[0]);
  const isPipeline = loads[0] === 'pipelines';
  const log = !erased && section('Log', logs(id, attempts));
  const logFirst = route.query.show === 'log';
  return [
    header([id, badge(task.paused ? 'paused' : task.state)], [`Operation ${task.operation} of `, commas(loads.map(componentLink))],
      !isLimited() && [whyLink('tasks', id), task.state === 'succeeded' && !erased && task.outputs?.length > 0 && proofButton(task)], taskActions(task, owners)),
    waits && section('Why it waits', notice('warn', capital(named(task.reason || 'it is being placed'))), whyNot(task['why-not'])),
    task.paused && notice('warn', capital(named(task.reason))),
    erased && notice('warn', 'This task was erased. Its input, result, files and logs are gone.'),
    hasEnded(task) && message && notice(task.state === 'failed' ? 'bad' : 'plain', el('pre.reason', named(message, String))),
    task.warnings?.map((warning) => notice('warn', `Warning: ${warning}`)),
    logFirst && log,
    facts(['Submitted by', task.principal], ['Part of', owners?.length > 0 && ownerLinks(owners)], ['Item', !erased && itemName(id, owners?.[0])],
      ['Version', task.version], ['Node', nodeLink(task.node)], ['Attempt', task.attempt > 0 && task.attempt], ['Kind', task.kind],
      ['Failure code', task.code], ['Requires', task.requires?.join(', ')], ['Where', task.where?.join(', ')],
      ['CPUs', task.cpus], ['Memory', task.memory], ['Priority', task.priority], ['Retries', task.retries && `up to ${task.retries}`],
      ['Not before', task.at && localTime(Date.parse(task.at))], ['After', task.after && commas(task.after.map(taskLink))],
      ['After job', task['after-job'] && jobLink(task['after-job'])],
      ['Adoptions', task.adoptions > 0 && task.adoptions], ['Lost after', task['lost-after']],
      ['Progress', task.state === 'running' && !task.paused && [`${Math.round(100 * task.progress)} % ${named(task.reason)}`, meter(task.progress, 'busy')]]),
    stepsOf(task),
    !isPipeline && attemptUsage(task.usage),
    task.status && section('Status', facts(...Object.entries(task.status).map(([key, value]) => [key, named([value].flat().join(', '))]))),
    'result' in task && section('Result', result(task)),
    !erased && task.outputs?.length > 0 && section('Output files', fileTable(task.outputs, id)),
    attempts.length > 0 && section('Attempts', timeline(attempts)),
    !logFirst && log,
    /\n {2}at /.test(task.reason) && el('details', el('summary', 'Stack trace'), textBlock(named(task.reason, String), 'trace')),
    !erased && task.inputs?.length > 0 && section('Input files', fileTable(task.inputs, id)),
    task.input && input(task, isPipeline && !erased),
  ];
}
