// Files and downloads. A link can't carry the login's key, so the page fetches the content and saves it.
import { tell } from './actions.js';
import { path, request, withQuery } from './api.js';
import { bytes, capital, named, shortId } from './format.js';
import { redraw } from './store.js';
import { el, table } from './ui.js';

/** The browser holds a whole file before it saves it. */
const MAX_BYTES = 1 << 30;
const LIMIT_MS = 3_600_000;
/** The name of a stored list, with its folder and number. Its lines are `DIGEST SIZE NAME`. */
const LIST = /^(.+\/|)\.\/list-([1-9]\d{0,2})$/s;
const saving = new Set();
/** The one list that is shown, with its `files` once they have arrived. */
let opened;

async function save(name, key, content) {
  saving.add(key);
  redraw();
  try {
    // With this type, no browser shows or runs the content.
    const href = URL.createObjectURL(new Blob(await content(), { type: 'application/octet-stream' }));
    Object.assign(document.createElement('a'), { href, download: name.split('/').at(-1) }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
  } catch (error) {
    tell('bad', `${capital(named(error.message))}; ${name} was not saved.`);
  } finally {
    saving.delete(key);
    redraw();
  }
}

/** A button that saves the parts which `content` resolves to. */
export const downloadButton = (name, content, key = name, label = 'Download') =>
  el('button', { disabled: saving.has(key), 'aria-label': `Download ${name}`, onClick: () => save(name, key, content) },
    saving.has(key) ? 'Downloading…' : label);

/** A button that saves the answer of a path. */
export const answerButton = (label, name, address) =>
  downloadButton(name, async () => [await request(address, { binary: true, limitMs: LIMIT_MS })], address, label);

const contentOf = (file, task) => request(withQuery(path`/v1/files/${file.digest}/content`, { task }), { binary: true, limitMs: LIMIT_MS });

function download(file, task) {
  return file['size-bytes'] > MAX_BYTES
    ? el('span.muted', 'Above 1 GiB: use the command line')
    : downloadButton(file.name, async () => [await contentOf(file, task)], file.digest + file.name);
}

const isOpened = (list) => opened?.name === list.name && opened.digest === list.digest;

async function toggle(list, task) {
  const mine = opened = isOpened(list) ? undefined : { ...list };
  redraw();
  if (!mine) {
    return;
  }
  try {
    const text = await (await contentOf(list, task)).text();
    mine.files = [...text.matchAll(/([0-9a-f]{64}) (\d+) ([^\n]+)/g)]
      .map(([, digest, size, name]) => ({ digest, 'size-bytes': Number(size), name: LIST.exec(list.name)[1] + name }));
  } catch (error) {
    opened = opened === mine ? undefined : opened;
    tell('bad', `${capital(named(error.message))}; the list can't be shown.`);
  }
  redraw();
}

function listRow(list, task) {
  const [, folder, number] = LIST.exec(list.name);
  const label = !isOpened(list) ? 'Show files' : opened.files ? 'Hide files' : 'Loading…';
  return {
    key: list.name,
    title: el('strong', `List ${number} of files${folder && ` in ${folder}`}`),
    button: el('button', { 'aria-expanded': isOpened(list), onClick: () => toggle(list, task) }, label),
  };
}

const fileRow = (file, task) => ({
  key: file.name,
  title: file.name,
  size: bytes(file['size-bytes']),
  digest: el('code', { title: file.digest }, shortId(file.digest)),
  button: download(file, task),
});

export function fileTable(files, task) {
  const rows = files.flatMap((file) => (LIST.test(file.name)
    ? [listRow(file, task), ...((isOpened(file) && opened.files) || []).map((each) => fileRow(each, task))]
    : fileRow(file, task)));
  return table(rows, (row) => row.key, [
    ['Name', (row) => row.title], ['Size', (row) => row.size, 'nowrap'], ['SHA-256', (row) => row.digest], ['', (row) => row.button, 'right']]);
}
