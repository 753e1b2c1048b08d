// Inputs and results as text that can be copied.
import { tell } from './actions.js';
import { el } from './ui.js';

/** Indents JSON by its tokens; parsing would round large numbers. Other text stays as it is. */
function formatted(text) {
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let depth = 0;
  const line = (change) => `\n${'  '.repeat(Math.min(20, depth += change))}`;
  return text.replace(/"(?:[^"\\]|\\.)*"|\[\s*]|{\s*}|[[\]{},:]|\s+/g, (token) => {
    if (token.length > 1 || !token.trim()) return token.startsWith('"') ? token : token.replace(/\s/g, '');
    if ('[{'.includes(token)) return token + line(1);
    if (']}'.includes(token)) return line(-1) + token;
    return token === ',' ? token + line(0) : ': ';
  });
}

/** Without colours, and with the last of the texts that a carriage return has put on a line. */
const plain = (text) => text.split('\x1b').map((part, index) => (index ? part.replace(/^\[[0-?]*[ -/]*[@-~]/, '') : part))
  .join('').replace(/^[^\n]*\r(?=[^\n])/gm, '');

async function copy(text, event) {
  const shown = event.target.closest('.copyable').querySelector('pre');
  try {
    await navigator.clipboard.writeText(text);
    tell('good', 'Copied.');
  } catch {
    // Only a page with TLS or on loopback has a clipboard.
    getSelection().selectAllChildren(shown);
    tell('warn', 'The browser does not let this page copy. The text is selected; press Ctrl-C.');
  }
}

/** The button copies the text as it is stored. */
export const textBlock = (text, name) => el('.copyable',
  el('pre.card', { class: name }, formatted(plain(text)) || '(empty)'),
  text && el('button', { 'aria-label': `Copy the ${name}`, onClick: (event) => copy(text, event) }, 'Copy'));
