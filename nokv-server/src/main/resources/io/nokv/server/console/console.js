// Shows the page that the address names.

import { el, notice, released, secret, visitor } from './page.js';
import { backups } from './backups.js';
import { files } from './files.js';
import { hot } from './hot.js';
import { drawMenu, readContents, titleOf } from './menu.js';
import { nodes } from './nodes.js';
import { overview } from './overview.js';
import { past } from './past.js';
import { pipelines } from './pipelines.js';
import { quotas } from './quotas.js';
import { sessions } from './sessions.js';
import { restart, signIn, signInForm, signOut } from './signin.js';
import { sources } from './sources.js';
import { space } from './space.js';
import { sql } from './sql.js';
import { statements } from './statements.js';
import { trash } from './trash.js';
import { shown } from './text.js';
import { users } from './users.js';
import { versions } from './versions.js';

/** The function that draws each address. */
const PAGES = { sources, quotas, files, trash, space, versions, history: past, sql, statements, pipelines, users, overview, nodes, backups, sessions, hot };

const main = document.getElementById('main');
const signOutButton = document.getElementById('sign-out');

function showVisitor() {
  drawMenu();
  document.getElementById('who').textContent = visitor.user;
  signOutButton.hidden = !visitor.isSignedIn;
}

let leaving = new AbortController();

/** Returns the page for an address that names none. */
function firstPage() {
  return visitor.contents.sources ? 'sources' : visitor.isSuperuser || visitor.user === '' ? 'overview' : 'space';
}

async function show(isFirst) {
  const [name, query] = location.hash.slice(1).split(/\?(.*)/s);
  leaving.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  const contents = readContents(signal).then(released).then(() => drawMenu());
  if (!Object.hasOwn(PAGES, name)) {
    await contents;
  }
  if (signal.aborted) {
    return;
  }
  const known = Object.hasOwn(PAGES, name) ? name : firstPage();
  const title = titleOf(known);
  document.title = `${title} – NoKV`;
  drawMenu(known);
  main.setAttribute('aria-busy', 'true');
  // The old page stays until the new one has something to show.
  const page = el('div', { class: 'page' });
  const appear = () => {
    if (!signal.aborted && page.hasChildNodes() && !page.isConnected) {
      // A control that redraws its own page, such as a drop-down list, keeps the focus.
      const focused = main.contains(document.activeElement) ? document.activeElement.id : null;
      main.replaceChildren(page);
      main.removeAttribute('aria-busy');
      if (!isFirst) {
        ((focused && document.getElementById(focused)) || page.querySelector('[data-focus]') || main).focus({ preventScroll: true });
        scrollTo(0, 0);
      }
    }
  };
  const watch = new MutationObserver(appear);
  watch.observe(page, { childList: true });
  try {
    await PAGES[known](page, new URLSearchParams(query ?? ''), signal);
  } catch (error) {
    if (!signal.aborted) {
      page.prepend(...(page.hasChildNodes() ? [] : [el('h1', {}, title)]), notice('problem', shown(error.message)));
    }
  }
  await contents;
  // The figures that arrive after the page has appeared are now there too.
  page.classList.add('complete');
}

const done = document.getElementById('done');
addEventListener('hashchange', () => {
  done.textContent = '';
  show(false);
});
// An action has succeeded, so the page is out of date.
addEventListener('changed', async ({ detail }) => {
  await show(false);
  done.textContent = detail;
});
done.addEventListener('click', () => { done.textContent = ''; });
// The address must keep naming the page, which is redrawn from it.
document.querySelector('.skip').addEventListener('click', (event) => {
  event.preventDefault();
  main.focus();
});
addEventListener('visitor', showVisitor);
addEventListener('unauthenticated', () => {
  if (main.querySelector('.sign-in') !== null) {
    return;
  }
  leaving.abort();
  document.querySelector('dialog')?.close();
  const previous = visitor.user;
  const hasEnded = secret.get() !== null;
  Object.assign(visitor, { isKnown: false, user: '', isSignedIn: false, contents: {} });
  showVisitor();
  document.title = 'Sign in – NoKV';
  main.removeAttribute('aria-busy');
  main.replaceChildren(signInForm(hasEnded, () => (previous === '' || previous === visitor.user ? show(false) : restart())));
  main.querySelector('[data-focus]').focus();
});
signOutButton.addEventListener('click', () => {
  // Leaving the page cancels its statements, which needs the sign-in.
  leaving.abort();
  signOut().catch((error) => main.prepend(notice('problem', `You are still signed in. ${shown(error.message)}`)));
});
// Another tab has signed out, or has signed in.
addEventListener('storage', ({ key, newValue }) => {
  if (key === secret.KEY && (newValue === null ? visitor.isSignedIn : !visitor.isKnown)) {
    restart();
  }
});

showVisitor();
const address = new URL(document.URL);
if (address.username === '') {
  show(true);
} else {
  // The address has a user and a password. They must not stay in it, or they would sign in again after a sign-out.
  signIn(decodeURIComponent(address.username), decodeURIComponent(address.password)).catch(() => {})
    .then(() => location.replace(location.origin + location.pathname + location.hash));
}
