// The page for a browser without a login. The URL stays, so a shared view opens after the login.
import { tell } from './actions.js';
import { endedBecause, goToProvider, logInWithToken, provider } from './api.js';
import { capital } from './format.js';
import { redraw } from './store.js';
import { el } from './ui.js';

let issuer;

function providerButton() {
  if (issuer === undefined) {
    issuer = '';
    provider().then((found) => {
      setTimeout(() => {
        issuer = found;
        redraw();
      }, found === undefined ? 2000 : 0);
    });
  }
  const onClick = () => goToProvider().catch((error) => tell('bad', `${capital(error.message)}.`));
  return issuer && el('button.primary', { onClick }, `Log in with ${new URL(issuer).host}`);
}

async function onSubmit(event) {
  event.preventDefault();
  try {
    await logInWithToken(event.target.elements.token.value.trim());
    tell('good', 'Logged in.');
  } catch (error) {
    tell('bad', `${capital(error.message)}.`);
  }
}

export const loginView = () =>
  el('main.login', el('.card',
    el('img', { src: 'icon.svg', alt: '' }),
    el('h1', { tabIndex: -1 }, 'Log in to Mycelium'),
    endedBecause && el('.notice.warn', `${capital(endedBecause)}.`),
    providerButton(),
    el('p.muted', 'Run this command, and open the link that it prints:'),
    el('pre', 'mycelium dashboard'),
    el('form', { onSubmit },
      el('label', 'Or paste an API token',
        el('input', { type: 'password', name: 'token', required: true, autocomplete: 'off' })),
      el('button', { class: !issuer && 'primary' }, 'Log in'))));
