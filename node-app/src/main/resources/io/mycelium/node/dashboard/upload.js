// Sends input files to the fleet.
import { ApiError, request } from './api.js';
import { bytes } from './format.js';
import { SECRET_SIGNS } from './secret-signs.js';

/** The browser holds a whole file to compute its digest. */
const MAX_BYTES = 1 << 30;
const MAX_FILES = 1000;
const PART_BYTES = 1 << 20;
const SEARCHED_BYTES = 16 << 10;
const MAX_NAMED = 8;

/** A file of a folder has its path, which begins with the folder's name. */
const nameOf = (file) => file.webkitRelativePath || file.name;

/** The files of the form's fields, without a folder's list of fetched outputs. */
export const chosenFiles = (form) => [...form.querySelectorAll('[type=file]')].flatMap((field) => [...field.files])
  .filter((file) => !nameOf(file).endsWith('/.mycelium-fetched'));

/** The rule of the node's LikelySecrets.isOne. */
async function looksSecret(file) {
  const name = nameOf(file);
  const has = (sign, text) => new RegExp(SECRET_SIGNS[sign]).test(text);
  const is = (sign) => new RegExp(`^(?:${SECRET_SIGNS[sign]})$`).test(name);
  const start = new TextDecoder('latin1').decode(await file.slice(0, SEARCHED_BYTES).arrayBuffer());
  return !has('library', name) && (is('name') || has('key', start) || (is('channels') && has('login', start)));
}

/** Nothing leaves a folder that the command line would leave out or refuse. */
async function refusalOfFolders(files) {
  const rules = files.find((file) => file.name === '.myceliumignore');
  if (rules) return `the page does not apply the rules of ${nameOf(rules)}`;
  const found = [];
  for (const file of files) {
    if (await looksSecret(file)) found.push(nameOf(file));
  }
  const more = found.length > MAX_NAMED ? ` and ${found.length - MAX_NAMED} more` : '';
  return found.length > 0 && `these files look like secrets, and others could read them in the fleet: ${found.slice(0, MAX_NAMED).join(', ')}${more}. List them in a .myceliumignore`;
}

function refusal(files) {
  const large = files.find((file) => file.size > MAX_BYTES);
  if (large) return `${nameOf(large)} has ${bytes(large.size)}, and the page sends at most ${bytes(MAX_BYTES)}`;
  if (files.length > MAX_FILES) return `these are ${files.length} files, and the page sends at most ${MAX_FILES}`;
  return files.length > 0 && !crypto.subtle && 'the browser sends files only from a page with HTTPS or on loopback';
}

async function store(file, onProgress) {
  const content = await file.arrayBuffer();
  const digest = Array.from(new Uint8Array(await crypto.subtle.digest('SHA-256', content)), (byte) => byte.toString(16).padStart(2, '0')).join('');
  const size = content.byteLength;
  const post = async (verb, body) => (await request(`/v1/files/${digest}/${size}/${verb}`, { method: 'POST', body, limitMs: 300_000 })).facts;
  for (let state = await post('store'); !state.done;) {
    const offset = state['received-bytes'];
    onProgress(offset);
    state = await (offset < size ? post(`parts/${offset}`, content.slice(offset, offset + PART_BYTES)) : post('store'));
  }
  return { name: nameOf(file), 'size-bytes': size, digest };
}

/** Stores the files, and returns them as a task names them. `onProgress` gets the bytes and the files that are sent. */
export async function upload(files, onProgress) {
  const why = refusal(files) || await refusalOfFolders(files.filter((file) => file.webkitRelativePath));
  if (why) {
    throw new ApiError(400, `${why}; use 'mycelium run --file'`);
  }
  const stored = [];
  let done = 0;
  for (const file of files) {
    const before = done;
    stored.push(await store(file, (sent) => onProgress(before + sent, stored.length)));
    done += file.size;
    onProgress(done, stored.length);
  }
  return stored;
}
