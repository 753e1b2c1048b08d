// Downloads. A link can't carry the login's key, so the page fetches the content and saves it.
import { tell } from './actions.js';
import { path, request, withQuery } from './api.js';
import { bytes, capital, named, shortId } from './format.js';
import { redraw } from './store.js';
import { el, table } from './ui.js';

/** The browser holds a whole file before it saves it. */
const MAX_BYTES = 1 << 30;
const LIMIT_MS = 3_600_000;
const saving = new Set();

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
export const downloadButton = (name, content, key = name) =>
  el('button', { disabled: saving.has(key), 'aria-label': `Download ${name}`, onClick: () => save(name, key, content) },
    saving.has(key) ? 'Downloading…' : 'Download');

function download(file, task) {
  const content = async () => [await request(withQuery(path`/v1/files/${file.digest}/content`, { task }), { binary: true, limitMs: LIMIT_MS })];
  return file['size-bytes'] > MAX_BYTES
    ? el('span.muted', 'Above 1 GiB: use the command line')
    : downloadButton(file.name, content, file.digest + file.name);
}

export const fileTable = (files, task) => table(files, (file) => file.name, [
  ['Name', (file) => file.name], ['Size', (file) => bytes(file['size-bytes']), 'nowrap'],
  ['SHA-256', (file) => el('code', { title: file.digest }, shortId(file.digest))], ['', (file) => download(file, task), 'right']]);
