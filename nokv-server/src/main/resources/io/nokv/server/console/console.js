// Shows the page that the address names.

import { ask, el, notice, secret, to, visitor } from './page.js';
import { backups } from './backups.js';
import { files } from './files.js';
import { hot } from './hot.js';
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

const always = () => true;
const withData = () => visitor.mayAct;
/** For each group, its pages with their titles, the functions that draw them, and whether the user can use them. */
const GROUPS = {
  Data: {
    sources: ['Sources', sources, withData], files: ['Files', files, withData], space: ['Space', space, always],
    versions: ['Versions', versions, withData], sql: ['SQL', sql, withData],
    pipelines: ['Pipelines', pipelines, withData], trash: ['Trash', trash, withData], quotas: ['Quotas', quotas, withData],
  },
  Operation: {
    overview: ['Overview', overview, always], users: ['Users', users, withData], backups: ['Backups', backups, () => visitor.mayAct && visitor.isSuperuser],
    history: ['History', past, always], sessions: ['Sessions', sessions, withData], statements: ['Statements', statements, always],
    hot: ['Hot directories', hot, always], nodes: ['Nodes', nodes, always],
  },
};
const PAGES = Object.assign({}, ...Object.values(GROUPS));

const main = document.getElementById('main');
const menu = document.getElementById('pages');
const signOutButton = document.getElementById('sign-out');
const links = new Map(Object.entries(PAGES).map(([name, [title]]) => [name, el('a', { href: to(name) }, title)]));
// Every data page explains why it is disabled.
const missing = el('a', { href: to('files'), class: 'missing' }, 'Why are pages missing?');
menu.append(...Object.entries(GROUPS).map(([group, pages]) => el('div', { class: 'group' }, el('span', { id: `group-${group}` }, group),
  el('ul', { 'aria-labelledby': `group-${group}` }, ...Object.keys(pages).map((name) => el('li', {}, links.get(name)))))), missing);

function showVisitor() {
  menu.hidden = !visitor.isKnown;
  links.forEach((link, name) => { link.parentElement.hidden = !PAGES[name][2](); });
  missing.hidden = visitor.mayAct;
  document.getElementById('who').textContent = visitor.user;
  signOutButton.hidden = !visitor.isSignedIn;
}

/** Scrolls a phone's row of links to the current page. */
function revealCurrent() {
  const link = menu.querySelector('[aria-current]');
  const row = link?.closest('ul');
  row?.scrollBy(link.getBoundingClientRect().left - row.getBoundingClientRect().left - (row.clientWidth - link.offsetWidth) / 2, 0);
}
new ResizeObserver(revealCurrent).observe(menu);

let leaving = new AbortController();

/** Returns the page for an address that names none: the sources if the user sees any. The page that is then drawn reports a failure. */
async function firstPage(signal) {
  const answer = await ask('sources', {}, { signal }).catch(() => null);
  return answer?.sources.length > 0 ? 'sources' : 'overview';
}

async function show(isFirst) {
  const [name, query] = location.hash.slice(1).split(/\?(.*)/s);
  leaving.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  const known = Object.hasOwn(PAGES, name) ? name : await firstPage(signal);
  if (signal.aborted) {
    return;
  }
  const [title, draw] = PAGES[known];
  document.title = `${title} – NoKV`;
  links.forEach((link) => {
    if (link.getAttribute('href') === to(known)) {
      link.setAttribute('aria-current', 'page');
    } else {
      link.removeAttribute('aria-current');
    }
  });
  revealCurrent();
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
    await draw(page, new URLSearchParams(query ?? ''), signal);
  } catch (error) {
    if (!signal.aborted) {
      page.prepend(...(page.hasChildNodes() ? [] : [el('h1', {}, title)]), notice('problem', shown(error.message)));
    }
  }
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
  Object.assign(visitor, { isKnown: false, user: '', isSignedIn: false });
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
