// The views of the Space page that a query computes: the groups of files, and the comparison with a snapshot.

import { incomplete, name, offeredSql, showAll } from './controls.js';
import { el, notice, to } from './page.js';
import { read } from './query.js';
import { filesLink } from './search.js';
import { count, percent } from './text.js';
import { ACCOUNTS, AGE_NAMES, ageFilters, GROUPINGS, MEASURES, signed, viewQuery } from './usage.js';

const MAX_ROWS = 200;

export function unknownAllocation() {
  return notice('note', 'These files have no allocated bytes.',
    el('p', {}, 'NoKV knows them only for files that were imported from a file tree, or from a listing that has them. Choose “Apparent” for the sizes.'));
}

/** Returns the address of the files of a row, at a version or at the latest one. Returns null for a row of several directories. */
function filesOf(view, item, at = null) {
  const isOwn = item.name === '' || item.isRest;
  const filters = view.by === 'directory' ? (isOwn ? { find: 'here' } : { path: item.name })
    : view.by === 'age' ? { time: view.time === 'atime' ? 'atime' : null, ...ageFilters(item.name) } : { [view.by]: item.name };
  return item.isMixed ? null : filesLink({ mount: view.mount, path: view.path, at, ...Object.fromEntries(view.only), ...filters });
}

/** Returns a figure as a link to the files that it counts. */
export function linked(href, text) {
  return href === null ? text : el('a', { href, class: 'to-files', title: 'List these files' }, text);
}

function label(view, item) {
  if (item.isRest) {
    return item.name;
  }
  if (Object.hasOwn(ACCOUNTS, view.by)) {
    return el('a', { href: to('space', { ...view.address, by: null, since: null, [view.by]: item.name }) }, name(item.name));
  }
  if (view.by === 'directory' && item.name === '') {
    return 'Files in this directory';
  }
  if (view.by === 'directory') {
    const last = name(item.name.slice(item.name.lastIndexOf('/') + 1));
    return item.isAbsent || view.path === null ? last : el('a', { href: to('space', { ...view.address, path: item.name }) }, last);
  }
  return linked(item.isAbsent ? null : filesOf(view, item), view.by !== 'extension' ? name(item.name) : item.name === '' ? el('i', {}, 'No extension') : name(`.${item.name}`));
}

/** Returns the cell with a bar, which leads to `href` like the figures of its row. */
export function bar(value, highest, href) {
  const element = el('i', { class: value < 0 ? 'less' : null, hidden: value === 0 });
  element.style.width = `${highest > 0 ? Math.abs(value) / highest * 100 : 0}%`;
  return el('td', { class: 'share wide', 'aria-hidden': 'true' }, href === null ? element : el('a', { href, tabindex: -1 }, element));
}

function sum(items, key) {
  return items.reduce((all, item) => all + item[key], 0);
}

/** Returns the table of the first items. `headings` are titles with an optional class, and `cells` returns the cells after an item's name. */
function card(view, items, rank, headings, cells) {
  const sorted = items.toSorted(view.by === 'age' ? (a, b) => AGE_NAMES.indexOf(a.name) - AGE_NAMES.indexOf(b.name) : (a, b) => rank(b) - rank(a));
  const first = view.by !== 'age' ? GROUPINGS[view.by] : view.time === 'atime' ? 'Last accessed' : 'Last modified';
  return el('div', { class: 'card' }, items.length === 0 ? el('p', { class: 'quiet' }, 'There are no files.') : el('table', { class: 'parts' },
    el('thead', {}, el('tr', {}, ...[[first], ...headings].map(([title, kind]) => el(title === '' ? 'td' : 'th', { scope: 'col', class: kind }, title)))),
    el('tbody', {}, ...sorted.slice(0, MAX_ROWS).map((item) => el('tr', {}, el('th', { scope: 'row' }, label(view, item),
      view.by === 'directory' && item.name.startsWith('/') && view.path !== null ? view.coverage.mark(item.name) : null), ...cells(item))))), showAll(),
  items.length > MAX_ROWS ? el('p', { class: 'quiet' }, `The table shows the largest ${MAX_ROWS} of ${count(items.length)} rows.`) : null);
}

function groups(view, rows) {
  const { column, heading, format } = MEASURES[view.measure];
  const items = rows.map((row) => ({ name: row[view.by], value: Number(row[column]), files: Number(row.files), isUnknown: row[column] === null }));
  const total = sum(items, 'value');
  const isCount = view.measure === 'files';
  return [el('p', { class: 'big', role: 'status' }, format(total), isCount ? null
    : el('small', {}, ` in ${count(sum(items, 'files'), 'file', 'files')}${view.measure === 'allocated' ? ', without the blocks of directories' : ''}`), view.coverage.markOfTotal()),
    view.by === 'directory' || view.by === 'extension' ? el('p', { class: 'quiet' }, 'A file with hard links in several rows counts in each of them.') : null,
    items.length > 0 && items.every((item) => item.isUnknown) ? unknownAllocation() : null,
    card(view, items, (item) => item.value, [[heading], ['', 'share wide'], ['Share'], ...(isCount ? [] : [['Files']])], (item) => [
      el('td', {}, item.isUnknown ? 'unknown' : isCount ? linked(filesOf(view, item), count(item.value)) : format(item.value)), bar(item.value, total, filesOf(view, item)),
      el('td', {}, total === 0 || item.isUnknown ? '' : percent(item.value / total)), isCount ? null : el('td', {}, linked(filesOf(view, item), count(item.files)))])];
}

function comparison(view, rows) {
  const { format } = MEASURES[view.measure];
  let items = rows.map((row) => ({
    name: row[view.by], latest: Number(row.latest), earlier: Number(row.earlier), growth: Number(row.growth), isAbsent: row.latest === null,
    isNew: row.earlier === null,
  }));
  const totals = (some) => ({ latest: sum(some, 'latest'), earlier: sum(some, 'earlier'), growth: sum(some, 'growth') });
  const total = totals(view.by === 'directory' ? items.filter((item) => item.name === view.path) : items);
  if (view.by === 'directory') {
    items = items.filter((item) => item.name !== view.path);
    const listed = totals(items);
    const rest = { latest: total.latest - listed.latest, earlier: total.earlier - listed.earlier, growth: total.growth - listed.growth };
    if (rest.latest !== 0 || rest.earlier !== 0) {
      items.push({ name: rows.truncated ? 'All other entries' : 'Files in this directory', isRest: true, isMixed: rows.truncated, ...rest });
    }
  }
  const highest = Math.max(0, ...items.map((item) => Math.abs(item.growth)));
  const plain = view.measure === 'files' ? (value) => count(value) : format;
  return [el('p', { class: 'big', role: 'status' }, total.growth === 0 ? 'No change' : signed(total.growth, format),
    el('small', {}, ` since the snapshot, from ${format(total.earlier)} to ${format(total.latest)}`), view.coverage.markOfTotal()),
  view.measure === 'allocated' && total.latest === 0 && total.earlier === 0 ? unknownAllocation() : null,
  card(view, items, (item) => Math.abs(item.growth), [['Snapshot'], ['Now'], ['Change'], ['', 'share wide']], (item) => [
    el('td', {}, linked(item.isNew ? null : filesOf(view, item, view.since), plain(item.earlier))),
    el('td', {}, linked(item.isAbsent ? null : filesOf(view, item), plain(item.latest))), el('td', { class: item.growth === 0 ? 'quiet' : 'change' }, signed(item.growth, plain)),
    bar(item.growth, highest, filesOf(view, item, item.isAbsent ? view.since : null))])];
}

/** Runs the query of a view, and fills `area` with its result. A failed query is still offered, because a SQL client has no time limit. */
export async function breakdown(area, view, signal) {
  const query = viewQuery(view);
  area.replaceChildren(el('p', { class: 'quiet', role: 'status' }, 'Reading the files…'));
  const isOfReads = view.by === 'age' && view.time === 'atime';
  let parts;
  try {
    const [rows] = await read(view.mount, signal, query);
    parts = [isOfReads ? view.coverage.accessTimeWarning() : null, incomplete(rows), ...(view.since === null ? groups : comparison)(view, rows)];
  } catch (error) {
    parts = [notice('problem', name(error.message))];
  }
  area.replaceChildren(...parts.filter((part) => part !== null), offeredSql(view.mount, query));
}
