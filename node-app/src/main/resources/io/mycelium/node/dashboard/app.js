// The frame around the views: navigation, the state of the connection, and the login.
import { dismissError, overlays, tell, whoami } from './actions.js';
import { isLoggedIn, logInWithCode, logOut, request, returnFromProvider, takeInterruptedView } from './api.js';
import { auditView } from './audit.js';
import { componentView, componentsView } from './components.js';
import { eventsView } from './events.js';
import { fleetView, nodeView } from './fleet.js';
import { capital, learnClock, learnNames, localTime, named, nodeName, now } from './format.js';
import { jobView, jobsView } from './jobs.js';
import { KINDS } from './kinds.js';
import { loginView } from './login.js';
import { render } from './preact.js';
import { residentView, residentsView } from './residents.js';
import { readRoute, route } from './route.js';
import { serviceView, servicesView } from './services.js';
import { Pending, factsOf, forget, onRedraw, redraw, trouble, watch } from './store.js';
import { scheduleView } from './schedules.js';
import { settingsView } from './settings.js';
import { submitView } from './submit.js';
import { declaredTables, extensions, kindView, tableView, unknownView } from './tables.js';
import { taskView } from './task.js';
import { tasksView } from './tasks.js';
import { transfersView } from './transfers.js';
import { el, empty, header, link, loading, notice } from './ui.js';
import { whyView } from './why.js';

const NAVIGATION = [
  ['fleet', 'Fleet', 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z'],
  ['components', 'Components', 'M12 3l8 4.5v9L12 21l-8-4.5v-9zM4 7.5l8 4.5 8-4.5M12 12v9'],
  ['transfers', 'Transfers', 'M8 4v16m-4-4 4 4 4-4M16 20V4m-4 4 4-4 4 4'],
  ['tasks', 'Tasks', 'M11 6h9M11 12h9M11 18h9M3.5 6l1.5 1.5L7.5 5M3.5 12l1.5 1.5L7.5 11M4 18h3'],
  ['jobs', 'Jobs', 'M4 6h16v14H4zM4 10h16M8 3v5M16 3v5'],
  ['services', 'Services', 'M3 12h7M10 12l6-7h5M10 12h11M10 12l6 7h5'],
  ['residents', 'Residents', 'M4 11l8-7 8 7v9H4zM10 20v-5h4v5'],
  ['settings', 'Settings', 'M4 7h16M4 17h16M9 4v6M15 14v6'],
  ['events', 'Events', 'M3 12h4l3-7 4 14 3-7h4'],
  ['audit', 'Audit', 'M4 12a8 8 0 1 0 2.5-5.8L4 8.5M4 4v4.5h4.5M12 8v4l3 2'],
];

/** By the first part of the address: the entry of the navigation, the list, and the single item. */
const VIEWS = new Map(Object.entries({
  fleet: ['fleet', fleetView],
  nodes: ['fleet', fleetView, nodeView],
  components: ['components', componentsView, componentView],
  transfers: ['transfers', transfersView],
  tasks: ['tasks', tasksView, taskView],
  submit: ['tasks', submitView],
  jobs: ['jobs', jobsView, jobView],
  schedules: ['jobs', jobsView, scheduleView],
  services: ['services', servicesView, serviceView],
  residents: ['residents', residentsView, residentView],
  events: ['events', eventsView],
  settings: ['settings', settingsView],
  audit: ['audit', auditView],
  why: ['audit', auditView, whyView],
}));

const TABLE_ICON = 'M4 5h16v14H4zM4 10h16M10 10v9';
/** The kinds of work without a view. */
const PLAIN_KINDS = KINDS.filter(({ name, work }) => work && !VIEWS.has(name));
const THEMES = ['system', 'light', 'dark'];
let answeredAt = now();
let focusWanted = false;

function content([, list, single] = []) {
  const view = (route.parts.length > 1 ? single : list) ?? unknownView;
  try {
    return view(...route.parts.slice(1));
  } catch (error) {
    if (error instanceof Pending) {
      return loading();
    }
    const hint = error.passing ? 'The page keeps trying.' : link('#/fleet', 'Go to the fleet');
    return [header(error.status === 404 ? 'Not found' : 'This view is not available'),
      el('', { role: 'alert' }, empty(capital(named(error.message)), hint))];
  }
}

function banner(error) {
  if (error?.passing) {
    return notice('bad', el('strong', `Connection lost: ${error.message}. `),
      `This is the fleet as of ${localTime(answeredAt)}. The page keeps trying, but can't change to another address.`);
  }
  answeredAt = now();
  const other = trouble();
  return other && notice('warn', el('strong', 'Not up to date: '), `${named(other.message)}.`);
}

const limitNotice = (who) => who?.components?.length > 0
  && notice('plain', `Your login is limited to the components ${who.components.join(', ')}. The views leave out all others.`);

function themeButton() {
  const theme = localStorage.getItem('mycelium-theme') ?? THEMES[0];
  const onClick = () => {
    localStorage.setItem('mycelium-theme', THEMES[(THEMES.indexOf(theme) + 1) % THEMES.length]);
    redraw();
  };
  return el('button.quiet', { onClick }, `Theme: ${theme}`);
}

async function leave() {
  dismissError();
  await logOut().catch((error) => tell('warn', `Logged out in this browser; ${error.message}.`));
  redraw();
}

function sidebar(current, { data: who, error }, tables) {
  const entries = [...NAVIGATION, ...PLAIN_KINDS.map((is) => [is.name, capital(is.name), TABLE_ICON]),
    ...tables.map((is) => [is.address, is.title, TABLE_ICON])];
  return el('aside',
    el('a.brand', { href: '#/fleet' }, el('img', { src: 'icon.svg', alt: '' }), 'Mycelium'),
    el('nav', { 'aria-label': 'Views' }, entries.map(([name, title, icon]) =>
      el('a', { href: `#/${name}`, 'aria-current': name === current ? 'page' : undefined },
        el('svg', { viewBox: '0 0 24 24', 'aria-hidden': true }, el('path', { d: icon })), el('span', title)))),
    el('footer',
      el('span.connection', el('span.dot', { class: error ? 'bad' : 'good' }), error ? 'Reconnecting' : 'Live'),
      who && el('span.user', who.name, el('span.muted', ` · ${who.role.toLowerCase()}`)),
      el('.actions', themeButton(), el('button.quiet', { onClick: leave }, 'Log out'))));
}

function shell() {
  const who = whoami();
  learnClock(watch('/v1/clock', { every: 30_000 }));
  // A view that shows the nodes asks for them more often.
  learnNames(factsOf(watch('/v1/nodes', { every: 15_000 }).data));
  const tables = declaredTables(extensions().data);
  const address = route.parts.join('/');
  const declared = tables.find((is) => is.address === address);
  const show = () => tableView(declared);
  const kind = KINDS.find((is) => is.name === address);
  const views = VIEWS.get(route.parts[0] ?? 'fleet') ?? (declared && [address, show, show]) ?? (kind && [address, () => kindView(kind)]);
  const shown = content(views);
  return el('.shell',
    el('button.skip', { onClick: focusHeading }, 'Skip to the content'),
    sidebar(views?.[0], who, tables),
    el('main', el('.banner', { role: 'alert' }, banner(who.error)), limitNotice(who.data), el('', { key: route.base }, shown)));
}

function focusHeading() {
  const heading = document.querySelector('h1');
  heading?.focus({ preventScroll: true });
  return heading !== null;
}

function draw() {
  document.documentElement.dataset.theme = localStorage.getItem('mycelium-theme') ?? THEMES[0];
  if (!isLoggedIn()) {
    forget();
  }
  render([isLoggedIn() ? shell() : loginView(), overlays()], document.getElementById('app'));
  const [view = 'fleet', name] = route.parts;
  document.title = `${view === 'nodes' && name ? nodeName(name) : name ?? capital(view)} · Mycelium`;
  focusWanted &&= !focusHeading();
}

/** Any site can send the browser to a link, so a change of the user must not go unseen. */
async function logIn(code) {
  const user = () => request('/v1/whoami').then((who) => who.name, () => undefined);
  const before = isLoggedIn() ? await user() : undefined;
  await logInWithCode(code);
  forget();
  const after = before && await user();
  if (before !== after) {
    tell('bad', `This link has logged you in as ${after}, instead of ${before}.`);
  }
}

async function navigate(event) {
  const code = /^#login=([\w-]+)/.exec(location.hash)?.[1];
  if (code) {
    history.replaceState(null, '', takeInterruptedView() ?? '#/fleet');
    await logIn(code).catch((error) => tell('bad', `${capital(error.message)}.`));
  }
  const before = route.base;
  readRoute();
  if (event && route.base !== before) {
    if (!code) dismissError();
    focusWanted = true;
    scrollTo(0, 0);
  }
  onRedraw(draw);
  redraw();
}

addEventListener('hashchange', navigate);
addEventListener('storage', () => {
  forget();
  redraw();
});
addEventListener('keydown', (event) => {
  const search = document.getElementById('search');
  if (event.key === '/' && search && !event.target.matches('input, textarea, select')) {
    event.preventDefault();
    search.focus();
  }
});
returnFromProvider().catch((error) => tell('bad', `${capital(error.message)}.`)).then(() => navigate());
