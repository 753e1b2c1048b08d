// Sends input files to the fleet.
import { ApiError, request } from './api.js';
import { bytes } from './format.js';

/** The browser holds a whole file to compute its digest. */
const MAX_BYTES = 1 << 30;
const MAX_FILES = 1000;
const PART_BYTES = 1 << 20;

function refusal(files) {
  const large = files.find((file) => file.size > MAX_BYTES);
  if (large) return `${large.name} has ${bytes(large.size)}, and the page sends at most ${bytes(MAX_BYTES)}`;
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
  return { name: file.name, 'size-bytes': size, digest };
}

/** Stores the files, and returns them as a task names them. `onProgress` gets the bytes that are sent. */
export async function upload(files, onProgress) {
  const why = refusal(files);
  if (why) {
    throw new ApiError(400, `${why}; use 'mycelium run --file'`);
  }
  const stored = [];
  let done = 0;
  for (const file of files) {
    const before = done;
    stored.push(await store(file, (sent) => onProgress(before + sent)));
    done += file.size;
  }
  return stored;
}
