// One task: why it waits, its attempts, its logs, its files and its result.
import { action } from './actions.js';
import { path } from './api.js';
import { fileTable } from './files.js';
import { byText, capital, duration, localTime, named, nodeName, now } from './format.js';
import { logs } from './logs.js';
import { route } from './route.js';
import { stepsOf } from './steps.js';
import { factsOf, need, watch } from './store.js';
import { hasEnded } from './tasks.js';
import { textBlock } from './text.js';
import { badge, commas, componentLink, el, facts, header, jobLink, meter, nodeLink, notice, section, table, taskLink, tone, whyLink } from './ui.js';
import { attemptUsage, figures } from './usage.js';

function taskActions({ task, state, content }) {
  if (!hasEnded({ state })) {
    return action({
      label: 'Cancel task', danger: true, path: path`/v1/tasks/${task}/cancel`, done: `Task ${task} is told to stop.`,
      question: `Cancel task ${task}?`, effect: 'Its attempt is stopped, and no other one follows.',
    });
  }
  return state !== 'succeeded' && content !== 'erased' && action({ label: 'Retry', path: path`/v1/tasks/${task}/retry`, done: `Task ${task} runs again.` });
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
    const state = attempt.outcome ?? (attempt.running ? 'running' : 'preparing');
    return el('.attempt', { key: attempt.attempt },
      el('', el('strong', `Attempt ${attempt.attempt}`), ' on ', nodeLink(attempt.node)),
      el('.lane', { 'aria-hidden': true }, bar('plain', 'waited', waiting, placed), bar('warn', 'prepared', placed, running),
        attempt.running && bar(tone(state), 'ran', running, end)),
      el('.right', duration(end - placed), ' ', badge(state)),
      ['lost', 'failed'].includes(attempt.outcome) && el('p.note', `Reason: ${named(attempt.reason.split('\n')[0])}`),
      attempt.usage && el('p.note', figures(attempt.usage).map((figure) => figure.join(' ')).join(', ')));
  }),
  el('.axis', el('span', localTime(from)),
    el('span.legend', [['plain', 'waiting'], ['warn', 'fetching and loading'], ['busy', 'running'], ['bad', 'failed or lost']]
      .map(([kind, label]) => [el('span.dot', { class: kind }), label])),
    el('span', `+${duration(span)}`)));
}

const whyNot = (reasons) => table(Object.entries(reasons ?? {}).sort(byText(([node]) => nodeName(node))), ([node]) => node, [
  ['Node', ([node]) => nodeLink(node), 'nowrap'], ['Why not there', ([, reason]) => named(reason)]]);

/** The fact `result` has only the size of a long text. */
function result(task) {
  try {
    const bytes = Uint8Array.from(atob(task['result-base64'] ?? ''), (char) => char.charCodeAt(0));
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes) || task.result;
  } catch {
    return task.result;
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
  const attempts = factsOf(watch(path`/v1/tasks/${id}/attempts`).data);
  const task = need(watch(path`/v1/tasks/${id}`, { every: 1000 }))[0].facts;
  const waits = ['submitted', 'placed', 'preparing'].includes(task.state);
  const erased = task.content === 'erased';
  const message = task.message ?? task.reason;
  const loads = task.loads.map((load) => load.split(' ')[0]);
  const isPipeline = loads[0] === 'pipelines';
  const log = !erased && section('Log', logs(id, attempts));
  const logFirst = route.query.show === 'log';
  return [
    header([id, badge(task.paused ? 'paused' : task.state)], [`Operation ${task.operation} of `, commas(loads.map(componentLink))],
      whyLink('tasks', id), taskActions(task)),
    waits && section('Why it waits', notice('warn', capital(named(task.reason || 'it is being placed'))), whyNot(task['why-not'])),
    task.paused && notice('warn', capital(named(task.reason))),
    erased && notice('warn', 'This task was erased. Its input, result, files and logs are gone.'),
    hasEnded(task) && message && notice(task.state === 'failed' ? 'bad' : 'plain', el('pre.reason', named(message, String))),
    task.warnings?.map((warning) => notice('warn', `Warning: ${warning}`)),
    logFirst && log,
    facts(['Submitted by', task.principal], ['Version', task.version], ['Node', nodeLink(task.node)], ['Attempt', task.attempt > 0 && task.attempt], ['Kind', task.kind],
      ['Failure code', task.code], ['Requires', task.requires?.join(', ')], ['Where', task.where?.join(', ')],
      ['CPUs', task.cpus], ['Memory', task.memory], ['Priority', task.priority], ['Retries', task.retries && `up to ${task.retries}`],
      ['Not before', task.at && localTime(Date.parse(task.at))], ['After', task.after && commas(task.after.map(taskLink))],
      ['After job', task['after-job'] && jobLink(task['after-job'])],
      ['Adoptions', task.adoptions > 0 && task.adoptions], ['Lost after', task['lost-after']],
      ['Progress', task.state === 'running' && !task.paused && [`${Math.round(100 * task.progress)} % ${named(task.reason)}`, meter(task.progress, 'busy')]]),
    stepsOf(task),
    !isPipeline && attemptUsage(task.usage),
    task.status && section('Status', facts(...Object.entries(task.status).map(([key, value]) => [key, named([value].flat().join(', '))]))),
    'result' in task && section('Result', textBlock(result(task), 'result')),
    !erased && task.outputs?.length > 0 && section('Output files', fileTable(task.outputs, id)),
    attempts.length > 0 && section('Attempts', timeline(attempts)),
    !logFirst && log,
    /\n {2}at /.test(task.reason) && el('details', el('summary', 'Stack trace'), textBlock(named(task.reason, String), 'trace')),
    !erased && task.inputs?.length > 0 && section('Input files', fileTable(task.inputs, id)),
    task.input && input(task, isPipeline && !erased),
  ];
}
