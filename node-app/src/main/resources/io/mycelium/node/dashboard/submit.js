// The form that submits a task.
import { act, mayAct, tell, whoami } from './actions.js';
import { path } from './api.js';
import { byText, nodeName } from './format.js';
import { route, setQuery } from './route.js';
import { factsOf, need, watch } from './store.js';
import { el, empty, header } from './ui.js';

const newId = () => `task-${crypto.getRandomValues(new Uint32Array(2)).reduce((id, part) => id + part.toString(36), '')}`;

/** The id stays until the task is accepted, so that submitting twice makes one task. */
let proposedId = newId();

const base64 = (text) => btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''));

async function onSubmit(event) {
  event.preventDefault();
  const form = Object.fromEntries(new FormData(event.target));
  const input = form.input.trim() || '{}';
  try {
    JSON.parse(input);
  } catch (error) {
    tell('bad', `The input is not JSON: ${error.message}`);
    return;
  }
  const id = form.task.trim() || proposedId;
  // The input goes as it was typed, since parsing would round long numbers.
  const task = { id, component: form.component, operation: form.operation.trim(), node: form.node, input: base64(input) };
  if (await act('/v1/tasks', `Task ${id} is submitted.`, JSON.stringify(task))) {
    proposedId = newId();
    location.hash = path`#/tasks/${id}`;
  }
}

const field = (label, control, hint) => el('label', label, control, hint && el('span.note', hint));

export function submitView() {
  const [components, nodes] = need(watch('/v1/components', { every: 15_000 }), watch('/v1/nodes', { every: 15_000 }), whoami())
    .slice(0, 2).map(factsOf);
  const component = components.find((is) => is.component === route.query.component) ?? components[0];
  if (!mayAct() || !component) {
    return [header('Submit a task'), mayAct() ? empty('Nothing is published') : empty('Submitting needs the role operator', 'A viewer only looks.')];
  }
  const operation = new Map(Object.entries(component.operations)).get(route.query.operation);
  return [
    header('Submit a task', 'The fleet chooses a node, and loads the component there'),
    el('form.card', { onSubmit },
      field('Component', el('select', {
        name: 'component', value: component.component,
        onChange: (event) => setQuery({ component: event.target.value, operation: '' }),
      }, components.map((is) => el('option', { key: is.component, value: is.component }, is.component)))),
      field('Operation', el('input', {
        name: 'operation', list: 'operations', required: true, autocomplete: 'off', value: route.query.operation ?? '',
        onInput: (event) => setQuery({ operation: event.target.value }),
      }), operation?.description ?? Object.keys(component.operations).join(', ')),
      el('datalist', { id: 'operations' }, Object.keys(component.operations).map((value) => el('option', { value }))),
      field('Input', el('textarea', { name: 'input', rows: 5, placeholder: '{}', spellcheck: false }),
        operation?.inputs ? `JSON with the fields ${operation.inputs}` : 'JSON'),
      field('Node', el('select', { name: 'node' }, el('option', { value: '' }, 'Any node'),
        nodes.toSorted(byText((is) => nodeName(is.node))).map((is) => el('option', { key: is.node, value: is.node }, nodeName(is.node))))),
      field('Task id', el('input', { name: 'task', placeholder: proposedId, autocomplete: 'off' })),
      el('.actions', el('button.primary', 'Submit'))),
  ];
}
