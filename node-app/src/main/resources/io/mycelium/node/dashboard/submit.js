// The form that submits a task.
import { mayAct, tell, whoami } from './actions.js';
import { ApiError, path, request } from './api.js';
import { byText, bytes, capital, named, nodeName, plural, sum } from './format.js';
import { route, setQuery } from './route.js';
import { factsOf, need, redraw, watch } from './store.js';
import { el, empty, header, meter, notice } from './ui.js';
import { chosenFiles, upload } from './upload.js';

const newId = () => `task-${crypto.getRandomValues(new Uint32Array(2)).reduce((id, part) => id + part.toString(36), '')}`;

/** The id stays until the task is accepted, so that submitting twice makes one task. */
let proposedId = newId();

/** The chosen `files`, how many of them are `stored` and the bytes `sent`, while a submission is under way. */
let sending;

/** The names of the chosen folders. A field takes one, so the form has a field more. */
let folders = [];
const resetFolders = () => (folders = []);

const base64 = (text) => btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''));

const post = (address, fields) => request(address, { method: 'POST', body: JSON.stringify(fields) });

/** JSON goes as it was typed, since parsing would round long numbers. The node reads arguments. */
function inputOf(text, component, operation) {
  if (/^\s*[^\s=:"{[][^=:\n]*:?=/.test(text) || !text.trim()) {
    return post(path`/v1/components/${component}/input`, { operation, arguments: text.split(/\r?\n/).filter((line) => line.trim()) });
  }
  try {
    JSON.parse(text);
  } catch (error) {
    throw new ApiError(400, `the input is neither lines such as name=Ada nor JSON (${error.message})`);
  }
  return { input: base64(text.trim()), warnings: [] };
}

const exists = (id) => request(path`/v1/tasks/${id}`).then(({ name }) => name === id, (error) => (error.passing ? Promise.reject(error) : false));

async function submit(form, chosen) {
  const id = form.task.trim() || proposedId;
  const { component, node } = form;
  const operation = form.operation.trim();
  const { input, warnings } = await inputOf(form.input, component, operation);
  const files = await upload(chosen, (sent, stored) => {
    Object.assign(sending, { sent, stored });
    redraw();
  });
  const existed = await exists(id);
  await post('/v1/tasks', { id, component, operation, node, input, files });
  proposedId = newId();
  location.hash = path`#/tasks/${id}`;
  const notes = existed ? ['For a new run, give another id.'] : warnings.map((warning) => `${warning}.`);
  tell(notes.length > 0 ? 'warn' : 'good', [`Task ${id} ${existed ? 'exists already, so nothing new was started' : 'is submitted'}.`, ...notes].join(' '));
}

async function onSubmit(event) {
  event.preventDefault();
  const files = chosenFiles(event.target);
  sending = { files, stored: 0, sent: 0 };
  redraw();
  try {
    await submit(Object.fromEntries(new FormData(event.target)), files);
  } catch (error) {
    tell('bad', `${capital(named(error.message))}${error.status === 0 ? '; the task may have been submitted' : ''}.`);
  }
  sending = undefined;
  redraw();
}

const field = (label, control, hint) => el('label', label, control, hint && el('span.note', hint));

const choice = (name, value, names, onChange) => el('select', { name, value, required: true, onChange: ({ target }) => onChange(target.value) },
  el('option', { value: '' }, 'Choose…'), names.map((each) => el('option', { key: each, value: each }, each)));

const folderField = (index) => el('input', {
  name: 'folder', type: 'file', webkitdirectory: true, 'aria-label': `Folder ${index + 1}`,
  onChange: ({ target }) => {
    folders[index] = target.files[0]?.webkitRelativePath.split('/')[0];
    redraw();
  },
});

/** The page can't see the links that the browser has left out. */
const folderHint = (names) => names.length > 0 && `Chosen: ${names.join(', ')}. The browser may leave out symbolic links; 'mycelium run --file' follows them.`;

function progress({ files, stored, sent }) {
  const total = sum(files, (file) => file.size);
  return el('', { role: 'status' }, meter(sent / total, 'busy'),
    el('p.note', `Uploaded ${stored} of ${plural(files.length, 'file')}, ${bytes(sent)} of ${bytes(total)}`));
}

/** A component that lists no operations takes any. */
function operationControl(names, chosen) {
  const choose = (operation) => setQuery({ operation });
  return names.length > 0 ? choice('operation', chosen, names, choose)
    : el('input', { name: 'operation', required: true, autocomplete: 'off', value: chosen, onInput: ({ target }) => choose(target.value) });
}

/** The name in the address, or the only one if the address has none. */
const chosenAmong = (names, asked) => (asked ? names.find((name) => name === asked) : names.length === 1 && names[0]) || '';

export function submitView() {
  const [components, nodes] = need(watch('/v1/components', { every: 15_000 }), watch('/v1/nodes', { every: 15_000 }), whoami())
    .slice(0, 2).map(factsOf);
  if (!mayAct() || components.length === 0) {
    return [header('Submit a task'), mayAct() ? empty('There is no component to run') : empty('Submitting needs the role operator', 'A viewer only looks.')];
  }
  const names = components.map((is) => is.component);
  const name = chosenAmong(names, route.query.component);
  const operations = new Map(Object.entries(components.find((is) => is.component === name)?.operations ?? {}));
  const chosen = operations.size > 0 ? chosenAmong([...operations.keys()], route.query.operation) : route.query.operation ?? '';
  const operation = operations.get(chosen);
  return [
    header('Submit a task', 'The fleet chooses a node, and loads the component there'),
    !name && route.query.component && notice('warn', `There is no component '${route.query.component}'; choose one.`),
    el('form.card', { onSubmit, ref: resetFolders },
      field('Component', choice('component', name, names, (component) => setQuery({ component, operation: '' }))),
      field('Operation', operationControl([...operations.keys()], chosen), operation?.description),
      field('Input', el('textarea', { name: 'input', rows: 5, placeholder: 'name=Ada', spellcheck: false }),
        `One argument on each line, or JSON.${operation?.inputs ? ` The operation takes ${operation.inputs}.` : ''}`),
      field('Files', el('input', { name: 'files', type: 'file', multiple: true })),
      field('Folders', [...folders, ''].map((_, index) => folderField(index)), folderHint(folders.filter(Boolean))),
      field('Node', el('select', { name: 'node' }, el('option', { value: '' }, 'Any node'),
        nodes.toSorted(byText((is) => nodeName(is.node))).map((is) => el('option', { key: is.node, value: is.node }, nodeName(is.node))))),
      field('Task id', el('input', { name: 'task', placeholder: proposedId, autocomplete: 'off' })),
      sending?.files.length > 0 && progress(sending),
      el('.actions', el('button.primary', { disabled: Boolean(sending) }, 'Submit'))),
  ];
}
