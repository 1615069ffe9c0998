// The menu: eight pages, some of which have tabs. It offers only those that can have content for the user.

import { ask, el, to, visitor } from './page.js';

const always = () => true;
const withData = () => visitor.mayAct;
// A server without users has no superuser, and neither has one that has not loaded its users.
const operates = () => visitor.isSuperuser || visitor.user === '';
const withContent = (name) => () => visitor.mayAct && visitor.contents[name] === true;

/** For each page, its tabs by their addresses, each with its title and a test of whether it is offered. */
const PAGES = {
  Storage: { sources: ['Sources', withContent('sources')], quotas: ['Quotas', () => withContent('quotas')() || (withData() && operates())] },
  Files: { files: ['Files', withData], trash: ['Trash', withContent('trash')] },
  Space: { space: ['Space', always] },
  Versions: { versions: ['Versions', withContent('versions')], history: ['History', () => visitor.contents.snapshots === true || operates()] },
  SQL: { sql: ['SQL', withData], statements: ['Statements', () => visitor.contents.statements === true || operates()] },
  Pipelines: { pipelines: ['Pipelines', withContent('pipelines')] },
  Users: { users: ['Users', withData] },
  Operation: {
    overview: ['Overview', operates], nodes: ['Nodes', operates], backups: ['Backups', () => withData() && visitor.isSuperuser],
    sessions: ['Sessions', () => withData() && operates()], hot: ['Hot directories', operates],
  },
};
const TABS = Object.assign({}, ...Object.values(PAGES));

const menu = document.getElementById('pages');
const tabBar = document.getElementById('tabs');
const list = el('ul', {});
// Every data page explains why it is disabled.
const missing = el('a', { href: to('files'), class: 'missing' }, 'Why are pages missing?');
menu.append(list, missing);
let current = null;
let drawn = null;

export function titleOf(name) {
  return TABS[name][0];
}

/** Scrolls a phone's row of links to the current page. */
function revealCurrent() {
  const link = list.querySelector('[aria-current]');
  if (link !== null) {
    list.scrollBy(link.getBoundingClientRect().left - list.getBoundingClientRect().left - (list.clientWidth - link.offsetWidth) / 2, 0);
  }
}
new ResizeObserver(revealCurrent).observe(menu);

/** Draws the menu and the tabs, with the tab of an address as the current one. That tab is listed even if it is not offered. */
export function drawMenu(name = current) {
  current = name;
  menu.hidden = !visitor.isKnown;
  missing.hidden = visitor.mayAct;
  const pages = Object.entries(PAGES).map(([title, tabs]) => [title, Object.keys(tabs).filter((tab) => tab === current || TABS[tab][1]())])
    .filter(([, tabs]) => tabs.length > 0);
  const tabs = pages.find(([, names]) => names.includes(current))?.[1] ?? [];
  tabBar.hidden = !visitor.isKnown || tabs.length < 2;
  const state = JSON.stringify([pages, current]);
  // A click is lost if its link is replaced before the release.
  if (state !== drawn) {
    drawn = state;
    const link = (tab, title, isCurrent) => el('li', {}, el('a', { href: to(tab), 'aria-current': isCurrent ? 'page' : null }, title));
    const focused = list.contains(document.activeElement) ? document.activeElement.textContent : null;
    list.replaceChildren(...pages.map(([title, names]) => link(names[0], title, names.includes(current))));
    [...list.querySelectorAll('a')].find((a) => a.textContent === focused)?.focus();
    tabBar.replaceChildren(el('ul', {}, ...(tabs.length < 2 ? [] : tabs).map((tab) => link(tab, titleOf(tab), tab === current))));
    revealCurrent();
  }
}

/** Reads which pages have content. After a failure, which the page itself reports, the menu stays as it is. */
export async function readContents(signal) {
  visitor.contents = await ask('pages', {}, { signal }).catch(() => visitor.contents);
}
