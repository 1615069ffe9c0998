// The search of the file browser, which is a query of the table files, and the sizes of directories.

import { save } from './bytes.js';
import { name } from './controls.js';
import { csv } from './csv.js';
import { ask, el, to } from './page.js';
import { integer, literal, read, visibleLiteral } from './query.js';
import { bytes, count } from './text.js';
import { isOfAccount, totalsQuery } from './usage.js';

const PAGE_SIZE = 100;
/** The console's limit for the rows of one statement. */
const EXPORT_PAGE_SIZE = 10000;
const MAX_EXPORTED = 200000;
const EXPORTED = [['source_path'], ['path'], ['type'], ['size', true], ['owner_name'], ['uid', true], ['mtime'], ['atime']].map(([column, number]) => ({ name: column, number }));
const COLUMNS = { size: 'size', modified: 'mtime_ns' };
const SIZE = '\\s*(\\d+(?:\\.\\d+)?)\\s*(?:([kKmMgGtTpP])i?)?[bB]?\\s*';
/**
 * The parameters of a search. `find` is `below` for all files of the tree, or `here` for those of the directory. `untimed` selects the files without an access time.
 * `recorded` matches the name of an owner only where a file records it, as the Space page does.
 */
const FILTERS = ['search', 'find', 'larger', 'smaller', 'older', 'newer', 'time', 'untimed', 'owner', 'recorded', 'group', 'extension'];
export const NO_SEARCH = Object.fromEntries(FILTERS.map((key) => [key, null]));

/** Returns the order and the filters of an address. A null `sort` means by name, and an empty `extension` selects the files without one. */
export function viewOf(query) {
  const sort = query.get('sort');
  return {
    sort: Object.hasOwn(COLUMNS, sort) ? sort : null, order: query.get('order') === 'desc' ? 'desc' : null,
    ...Object.fromEntries(FILTERS.map((key) => [key, query.get(key) || null])), extension: query.get('extension'), time: query.get('time') === 'atime' ? 'atime' : null,
  };
}

/** Filters select only files, because directories have no size or age of their own that a user would search for. */
function hasFilters(view) {
  return FILTERS.some((key) => key !== 'search' && key !== 'time' && view[key] !== null);
}

export function isSearch(view) {
  return view.search !== null || hasFilters(view);
}

/** Returns the address of the files below a directory that pass some filters, the largest first. */
export function filesLink(filters) {
  return to('files', { find: 'below', ...filters, recorded: filters.owner === undefined ? null : 1, sort: 'size', order: 'desc' });
}

/** Passes the index and the size of each directory to `show` as the server sums them. A size is null if it is unknown. */
export async function readSizes({ mount, at }, inodes, signal, show) {
  for (let done = 0; done < inodes.length;) {
    for (const size of await ask('sizes', { mount, at, inodes: inodes.slice(done, done + PAGE_SIZE).join(',') }, { signal })) {
      show(done++, size);
    }
  }
}

function parseSize(text) {
  const [, number, unit] = new RegExp(`^${SIZE}$`).exec(text) ?? [];
  if (number === undefined) {
    throw new Error(`“${text}” is not a size, such as 500M or 1.5 GiB.`);
  }
  return Math.round(Number(number) * 1024 ** (unit === undefined ? 0 : 'KMGTP'.indexOf(unit.toUpperCase()) + 1));
}

function isPattern(search) {
  return /[*?]/.test(search);
}

/** Returns the column that a text without wildcards is searched in. No name has a slash. */
function searchedPart(search) {
  return search.includes('/') ? 'path' : 'name';
}

function nameCondition(search) {
  if (!isPattern(search)) {
    return `strpos(lower(${searchedPart(search)}), lower(${visibleLiteral(search)})) > 0`;
  }
  return search.includes('/') ? `path_matches(lower(path), lower(${visibleLiteral(search.startsWith('/') ? search : `**/${search}`)}))`
    : `path_matches('/' || lower(name), lower(${visibleLiteral(`/${search}`)}))`;
}

/**
 * Returns the condition for the owner of a search, or null without one. Only imports record names. Other files, such as pushed ones, match by the uids
 * that the name has as a database user, or in the imported files of the mount.
 */
async function ownerCondition({ mount, owner, recorded }, signal) {
  if (owner === null) {
    return null;
  }
  const isRecorded = isOfAccount('owner', owner);
  if (recorded !== null || /^(uid )?\d+$/.test(owner)) {
    return isRecorded;
  }
  // A list that has only names gives its files the uid 0.
  const rows = await read(mount, signal, `SELECT DISTINCT uid FROM USERS() WHERE user_name = ${literal(owner)} AND uid IS NOT NULL`,
    `SELECT DISTINCT uid FROM files WHERE owner_name = ${literal(owner)}${owner === 'root' ? '' : ' AND uid <> 0'}`);
  const uids = [...new Set(rows.flat().map((row) => integer(row.uid)))];
  return uids.length === 0 ? isRecorded : `(${isRecorded} OR owner_name IS NULL AND uid IN (${uids.join(', ')}))`;
}

/** Returns the FROM and WHERE clauses of a search. */
function clauses(where, { tree, details }, coverage, ofOwner) {
  const { at, search, find, larger, smaller, older, newer, untimed, group, extension } = where;
  const time = where.time ?? 'mtime';
  const isInTrash = `${tree}/`.startsWith('/.trash/');
  const conditions = [
    tree === null || tree === '/' || isInTrash ? null : `starts_with(path, ${visibleLiteral(`${tree}/`)})`,
    find === 'here' && details !== null ? `parent = ${integer(details.stat.inode)}` : null,
    hasFilters(where) ? "type <> 'DIRECTORY'" : null,
    larger === null ? null : `size >= ${integer(parseSize(larger))}`, smaller === null ? null : `size <= ${integer(parseSize(smaller))}`,
    older === null ? null : `${time} <= now() - INTERVAL '${integer(older)} days'`, newer === null ? null : `${time} > now() - INTERVAL '${integer(newer)} days'`,
    untimed !== null ? `NOT (${coverage.hasAccessTime()})` : time === 'atime' && (older ?? newer) !== null ? coverage.hasAccessTime() : null,
    ofOwner, group === null ? null : isOfAccount('group', group),
    extension === null ? null : extension === '' ? 'extension IS NULL' : `extension = ${visibleLiteral(extension)}`,
    search === null ? null : nameCondition(search)].filter((condition) => condition !== null);
  // The table files omits the trash, and SUBTREE has no facts of the source.
  return `FROM ${isInTrash ? `(SELECT *, CAST(NULL AS VARCHAR) AS owner_name, CAST(NULL AS VARCHAR) AS group_name, CAST(NULL AS BIGINT) AS allocated_bytes
  FROM SUBTREE(${visibleLiteral(tree)}${at === null ? '' : `, snapshot => ${integer(at)}`})) t` : `files${at === null ? '' : ` FOR VERSION AS OF ${integer(at)}`}`}`
    + `\nWHERE ${conditions.join('\n  AND ')}`;
}

/**
 * Returns one page of a search: its `items`, the position of the `next` page or null, the `sql` for all matches, and functions for their `total` and their `download`.
 *
 * @param after the position that the previous page returned: the values of its last row's sort keys, separated by colons; null for the first page
 * @param coverage needed only for a search by access time
 */
export async function searchPage(where, listing, coverage, after, signal) {
  const [direction, beyond] = where.order === null ? ['ASC', '>'] : ['DESC', '<'];
  const from = clauses(where, listing, coverage, await ownerCondition(where, signal));
  // A condition on the path would need a walk instead of a scan.
  const keys = where.sort === null ? ['path'] : [COLUMNS[where.sort], 'parent', 'name'];
  const order = `ORDER BY ${keys.map((key) => `${key} ${direction}`).join(', ')}`;
  const later = (values, i = 0) => (i === keys.length - 1 ? `${keys[i]} ${beyond} ${literal(values.slice(i).join(':'))}`
    : `(${keys[i]} ${beyond} ${integer(values[i])} OR ${keys[i]} = ${integer(values[i])} AND ${later(values, i + 1)})`);
  const isInTrash = `${listing.tree}/`.startsWith('/.trash/');
  const [rows] = await read(where.mount, signal, `SELECT path, parent, name, inode, type, size, mode, uid, gid, owner_name, group_name, mtime_ns, atime_ns ${from}`
    + `${after === null ? '' : ` AND ${later(after.split(':'))}`} ${order} LIMIT ${PAGE_SIZE + 1}`);
  const prefix = listing.tree === null ? '' : listing.tree === '/' ? '/' : `${listing.tree}/`;
  const last = rows[PAGE_SIZE - 1];
  return {
    items: rows.slice(0, PAGE_SIZE).map((row) => ({
      name: row.path.slice(prefix.length), path: row.path, stat: { ...row, mode: Number(row.mode), target: null, scan: 'READ' },
    })),
    next: rows.length > PAGE_SIZE ? keys.map((key) => last[key]).join(':') : null,
    sql: `SELECT path, ${isInTrash ? '' : 'source_path, '}size, mtime, owner_name\n${from}\n${order}`,
    /** Saves the matches as a CSV file, and returns a sentence about it. */
    download: async () => {
      const all = [];
      for (let hasMore = true; hasMore && all.length < MAX_EXPORTED;) {
        // The real path is looked up only for the rows of this page.
        const [some] = await read(where.mount, signal, `SELECT ${isInTrash ? 'NULL AS ' : ''}source_path, t.* FROM (SELECT ${isInTrash ? '' : 'mount, '}inode, path, parent, name, type, size,`
          + ` owner_name, uid, mtime, mtime_ns, atime ${from}${all.length === 0 ? '' : ` AND ${later(keys.map((key) => all.at(-1)[key]))}`} ${order} LIMIT ${EXPORT_PAGE_SIZE}) t ${order}`);
        all.push(...some);
        hasMore = some.length === EXPORT_PAGE_SIZE || some.truncated;
      }
      save(new Blob([csv({ columns: EXPORTED, rows: all.map((row) => EXPORTED.map((column) => row[column.name])) })], { type: 'text/csv;charset=utf-8' }), 'search.csv');
      return all.length < MAX_EXPORTED ? `Saved ${count(all.length, 'row', 'rows')}.` : `Saved only the first ${count(all.length)} rows. For all, run the SQL below with nokv sql.`;
    },
    total: async () => {
      const sizes = [...new Map(rows.filter((row) => row.type !== 'DIRECTORY').map((row) => [row.inode, Number(row.size)])).values()];
      // If the page has all matches, a second scan is not needed.
      const [[{ files, bytes: size }]] = after === null && rows.length <= PAGE_SIZE ? [[{ files: sizes.length, bytes: sizes.reduce((all, one) => all + one, 0) }]]
        : await read(where.mount, signal, totalsQuery(null, 'apparent', `${from}${hasFilters(where) ? '' : " AND type <> 'DIRECTORY'"}`));
      return `${bytes(Number(size))} in ${count(Number(files), 'file', 'files')}`;
    },
  };
}

/** Returns the parts of a sentence that describes a search. */
export function describeSearch(where) {
  const { search, find, larger, smaller, older, newer, untimed, owner, group, extension } = where;
  const verb = where.time === 'atime' ? 'accessed' : 'modified';
  const parts = [search === null ? null : [isPattern(search) ? 'matching “' : 'with “', name(search), isPattern(search) ? '”' : `” in the ${searchedPart(search)}`],
    extension === null ? null : extension === '' ? ['without an extension'] : ['with the extension ', name(`.${extension}`)],
    larger === null ? null : [`of at least ${bytes(parseSize(larger))}`], smaller === null ? null : [`of at most ${bytes(parseSize(smaller))}`],
    older === null ? null : [`last ${verb} over ${count(Number(older), 'day', 'days')} ago`], newer === null ? null : [`${verb} within ${count(Number(newer), 'day', 'days')}`],
    untimed === null ? null : ['whose last access is unknown'], owner === null ? null : ['of the owner ', name(owner)], group === null ? null : ['of the group ', name(group)]];
  return [`${hasFilters(where) ? 'Files' : 'Entries'} in ${where.path === null ? 'your directories' : find === 'here' ? 'this directory' : 'this directory and below it'}`,
    ...parts.filter((part) => part !== null).flatMap((part) => [', ', ...part]), '. '];
}

/** Returns the search field, and the form with the other filters. Each submits both. */
export function searchForms(where) {
  const inputs = {};
  const input = (key, attributes) => {
    inputs[key] = el('input', { id: key, type: 'text', spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off', value: where[key], ...attributes });
    return inputs[key];
  };
  const onsubmit = (event) => {
    event.preventDefault();
    location.hash = to('files', { ...where, since: null, untimed: null, recorded: null, ...Object.fromEntries(Object.entries(inputs).map(([key, { value }]) => [key, value || null])) });
  };
  const entry = (label, control) => el('label', { class: 'entry' }, label, control);
  const [size, days] = [{ pattern: SIZE, title: 'A size, such as 500M or 1.5 GiB' }, { inputmode: 'numeric', pattern: '[0-9]{1,5}', title: 'A number of days' }];
  inputs.time = el('select', { id: 'time' }, el('option', { value: '' }, 'last modified'), el('option', { value: 'atime', selected: where.time === 'atime' }, 'last accessed'));
  const filters = el('form', { id: 'filters', class: 'card filters', 'aria-label': 'Filters', hidden: ['larger', 'smaller', 'older', 'newer', 'owner'].every((key) => where[key] === null), onsubmit },
    entry('Size at least', input('larger', { ...size, placeholder: 'e.g. 1G' })), entry('Size at most', input('smaller', size)), entry('Age since', inputs.time),
    entry('Over (days)', input('older', days)), entry('Under (days)', input('newer', days)), entry('Owner', input('owner', { placeholder: 'name or uid' })),
    el('button', { type: 'submit', class: 'primary' }, 'Search'));
  const toggle = el('button', {
    type: 'button', class: 'plain', 'aria-controls': 'filters', 'aria-expanded': String(!filters.hidden),
    onclick: () => {
      filters.hidden = !filters.hidden;
      toggle.setAttribute('aria-expanded', String(!filters.hidden));
    },
  }, 'Filters');
  return {
    filters, toggle,
    field: el('form', { role: 'search', onsubmit },
      input('search', { type: 'search', placeholder: 'Search, such as *.ckpt', 'aria-label': 'Search for a part of a name or a pattern, in this directory and below it' })),
  };
}
