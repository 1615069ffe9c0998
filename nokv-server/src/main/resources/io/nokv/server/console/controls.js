// Controls that several pages share.

import { ask, el, notice, svg, to, visitor } from './page.js';
import { count, shown } from './text.js';

const ICONS = {
  DIRECTORY: 'M1.5 3.5h4.6l1.5 1.8h6.9v7.7h-13z',
  SYMLINK: 'M3.5 1.5h6l3 3v10h-9zM6 11.5l4-4M7 7.5h3v3',
  FILE: 'M3.5 1.5h6l3 3v10h-9zM9.5 1.5v3h3',
};

/** Returns a name or another text from users, isolated from the direction of the surrounding text. */
export function name(text) {
  return el('bdi', { class: 'name' }, shown(text));
}

export function typeName(type) {
  return type.toLowerCase().replace('_', ' ');
}

export function icon(type) {
  return svg('svg', { class: `icon ${type === 'DIRECTORY' ? 'folder' : ''}`, viewBox: '0 0 16 16', role: 'img', 'aria-label': typeName(type) },
    svg('path', { d: ICONS[type] ?? ICONS.FILE }));
}

/** Returns a labeled drop-down list. `options` are pairs of value and text. The id keeps the focus on it when the page is redrawn. */
export function dropDown(id, label, options, current, change) {
  return el('label', { class: 'field' }, label, el('select', { id, onchange: (event) => change(event.target.value) },
    ...options.map(([value, text]) => el('option', { value, selected: value === current }, text))));
}

/** Returns a list of the mounts that opens `page` on the chosen one, or null if there is only one mount. */
export function mountChoice(page, { mount, mounts }) {
  return mounts.length < 2 ? null : dropDown('mount', 'Mount', mounts.map((one) => [one, shown(one)]), mount, (chosen) => {
    location.hash = to(page, { mount: chosen });
  });
}

/** Returns the breadcrumbs of a path. `link` returns the address of a path, or of the mount's top for null. */
export function crumbs({ mount, way }, link) {
  const steps = [{ name: mount, path: null, seen: true }, ...way.slice(1)];
  return el('nav', { class: 'crumbs', 'aria-label': 'Path' }, el('ol', {}, ...steps.map((step, i) => el('li', {},
    i === steps.length - 1 ? el('span', { 'aria-current': 'page' }, name(step.name))
      : step.seen ? el('a', { href: link(step.path) }, name(step.name)) : name(step.name)))));
}

/** Returns the links to the first and the next page, or null if both addresses are null. */
export function pager(first, next) {
  return first === null && next === null ? null : el('nav', { class: 'pager', 'aria-label': 'Paging' },
    first === null ? null : el('a', { href: first }, 'First page'), next === null ? null : el('a', { id: 'next', href: next }, 'Next page'));
}

/** Returns links to the other pages about a directory. `path` is null or undefined for the top of the mount. */
export function relatedPages(current, mount, path) {
  return !visitor.mayAct ? null : el('nav', { class: 'related', 'aria-label': 'This directory on other pages' },
    ...[['files', 'Files'], ['space', 'Space'], ['versions', 'Versions']].filter(([page]) => page !== 'versions' || page === current || visitor.contents.versions !== false).map(([page, title]) =>
      el('a', { href: to(page, { mount, path }), 'aria-current': page === current ? 'true' : null }, title)));
}

/** Returns a group of radio buttons. `options` are pairs of value and text. */
export function segments(id, label, options, current, change) {
  return el('div', { class: 'field', role: 'radiogroup', 'aria-label': label }, el('span', { 'aria-hidden': 'true' }, label), el('div', { class: 'choice' },
    ...options.map(([value, text]) => el('label', {},
      el('input', { id: `${id}-${value}`, type: 'radio', name: id, value, checked: value === current, onchange: () => change(value) }), el('span', {}, text)))));
}

/** Returns the SQL of a view, folded. Its texts must come from `visibleLiteral`. */
export function offeredSql(mount, text) {
  return el('details', { class: 'offer' }, el('summary', {}, 'Show the SQL'), el('pre', { class: 'scroll plan', tabindex: 0 }, text),
    visitor.mayAct ? el('a', { href: to('sql', { mount, q: text }) }, 'Open it on the SQL page') : null);
}

/**
 * Returns a table that scrolls sideways. A column is a title and an optional class; a row is a list of cells. A column of actions is omitted if it has none.
 *
 * @param isStacked whether a phone shows each row as a block
 * @param hasActions false if the titles come from users
 */
export function grid(label, allColumns, allRows, isStacked = false, hasActions = true) {
  const width = allColumns.length - (hasActions && allColumns.at(-1)[0] === 'Actions' && allRows.every((cells) => !cells.at(-1)?.hasChildNodes()) ? 1 : 0);
  const columns = allColumns.slice(0, width);
  const rows = allRows.map((cells) => cells.slice(0, width));
  return el('div', { class: 'scroll', role: 'region', 'aria-label': label, tabindex: 0 }, el('table', { class: isStacked ? 'grid-table stacked' : 'grid-table' },
    el('thead', {}, el('tr', {}, ...columns.map(([title, kind]) => el('th', { scope: 'col', class: kind }, title)))),
    el('tbody', {}, ...rows.map((cells) => el('tr', {}, ...cells.map((cell, i) => el('td', { class: columns[i][1], 'data-label': columns[i][0] }, cell === '' ? null : cell)))))));
}

/** Returns a card with a title, `notes`, and a grid, or the text `none` if there are no rows. */
export function listCard(title, none, columns, rows, ...notes) {
  return el('section', { class: 'card stack', 'aria-label': title }, el('h2', {}, title), ...notes,
    rows.length === 0 ? el('p', { class: 'quiet' }, none) : grid(title, columns, rows, true));
}

/** Returns a button that reveals the further rows of the table before it. The style sheet hides both as needed. */
export function showAll() {
  return el('button', {
    type: 'button', class: 'plain small show-all', 'aria-expanded': 'false',
    onclick: ({ target }) => {
      const isExpanded = target.getAttribute('aria-expanded') !== 'true';
      target.setAttribute('aria-expanded', String(isExpanded));
      target.textContent = isExpanded ? 'Show fewer rows' : 'Show more rows';
    },
  }, 'Show more rows');
}

/** Adds a button beside the title of a card, and returns the card. */
export function withAction(card, button) {
  const title = card.querySelector('h2');
  title.classList.add('grow');
  card.prepend(el('div', { class: 'tools' }, title, button));
  return card;
}

/** Returns a warning if the server omitted rows of a query, and otherwise null. */
export function incomplete(rows) {
  return rows.truncated ? notice('warning', `Only the first ${count(rows.length, 'row', 'rows')} are shown. Use a SQL client to see all.`) : null;
}

/** Returns the details of a directory whose path the user has typed. */
export async function directoryAt(mount, path) {
  const entry = await ask('entry', { mount, path });
  if (entry.stat.type !== 'DIRECTORY') {
    throw new Error(`${entry.path} is not a directory.`);
  }
  return entry;
}
