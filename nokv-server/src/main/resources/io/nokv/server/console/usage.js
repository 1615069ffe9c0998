// The measures and groupings of the Space page, and the SQL that computes them.

import { integer, visibleLiteral } from './query.js';
import { bytes, count } from './text.js';

/** `column` is the measure in a result, and `ofFile` its column in the table files. */
export const MEASURES = {
  apparent: { title: 'Apparent', heading: 'Apparent size', column: 'bytes', ofFile: 'size', format: bytes },
  allocated: { title: 'Allocated', heading: 'Allocated', column: 'allocated_bytes', ofFile: 'allocated_bytes', format: bytes },
  files: { title: 'Files', heading: 'Files', column: 'files', ofFile: null, format: (value) => count(value, 'file', 'files') },
};

/** The upper limits of the age groups in days, with their names. */
const AGES = [[7, 'Under 7 days'], [30, '7 to 30 days'], [90, '30 to 90 days'], [365, '90 days to 1 year'], [1095, '1 to 3 years']];
export const UNKNOWN_AGE = 'Unknown';
export const AGE_NAMES = [...AGES.map(([, name]) => name), 'Over 3 years', UNKNOWN_AGE];

/** Returns the filters of a search for the files of an age group. */
export function ageFilters(name) {
  const i = AGE_NAMES.indexOf(name);
  return name === UNKNOWN_AGE ? { untimed: 1 } : { older: AGES[i - 1]?.[0], newer: AGES[i]?.[0] };
}

export const GROUPINGS = { directory: 'Directory', owner: 'Owner', group: 'Group', extension: 'Extension', age: 'Age' };

/** The groupings whose rows open a view of their own files. */
export const ACCOUNTS = { owner: "coalesce(owner_name, 'uid ' || CAST(uid AS VARCHAR))", group: "coalesce(group_name, 'gid ' || CAST(gid AS VARCHAR))" };

/** Returns the condition for the files of an owner or a group. `value` is a name, a number, or the label of a row such as `uid 7`. */
export function isOfAccount(kind, value) {
  const column = kind === 'owner' ? 'uid' : 'gid';
  const [, prefix, id] = new RegExp(`^(${column} )?(\\d{1,10})$`).exec(value) ?? [];
  const byName = `${kind}_name = ${visibleLiteral(value)}`;
  return id === undefined ? byName : `(${byName} OR ${column} = ${integer(id)}${prefix === undefined ? '' : ` AND ${kind}_name IS NULL`})`;
}

/** Returns the conditions for the files of each age group, with the group's name. */
function ages({ time, coverage }) {
  const isKnown = time === 'atime' ? [coverage.hasAccessTime()] : [];
  const limit = (i, comparison) => (AGES[i] === undefined ? [] : [`${time} ${comparison} now() - INTERVAL '${AGES[i][0]} days'`]);
  return AGE_NAMES.slice(0, -1).map((name, i) => [name, [...limit(i, '>'), ...limit(i - 1, '<='), ...isKnown].join(' AND ')])
    .concat(isKnown.map((condition) => [UNKNOWN_AGE, `NOT (${condition})`]));
}

/**
 * Returns how a view groups files. The server groups by columns, and filters by ranges, many times faster than it computes an expression for each file.
 *
 * `keys` are the expressions by which it groups files, each with the name of its column. `label` computes a group's name from these columns. `ranges`, if
 * present, has the name and the condition of each group.
 */
function grouping(view) {
  const { by, path } = view;
  const top = path === null || path === '/' ? '/' : `${path}/`;
  const depth = top.split('/').length - 1;
  const ofColumns = (label, ...columns) => ({ label, keys: columns.map((column) => [column, column]) });
  const computed = (expression) => ({ label: 'label', keys: [[expression, 'label']] });
  return {
    name: `"${by}"`,
    ...{
      owner: () => ofColumns(ACCOUNTS.owner, 'owner_name', 'uid'),
      group: () => ofColumns(ACCOUNTS.group, 'group_name', 'gid'),
      extension: () => ofColumns("coalesce(extension, '')", 'extension'),
      directory: () => computed(`CASE WHEN depth > ${depth} THEN ${visibleLiteral(top)} || split_part(path, '/', ${depth + 1}) ELSE '' END`),
      age: () => ({
        ...computed(`CASE${ages(view).map(([name, condition]) => `\n    WHEN ${condition} THEN '${name}'`).join('')} END`),
        // A condition on the path would walk the tree once for each range.
        ranges: view.time === 'atime' && view.coverage.hasAccessTime().includes('path') ? null : ages(view),
      }),
    }[by](),
  };
}

/**
 * Returns a query for the column `files` and a measure, in which a file with several names counts once. Only those files need the slower WITHIN DISTINCT.
 *
 * @param group a result of `grouping`; null for one total
 * @param from the clauses FROM and WHERE
 */
export function totalsQuery(group, measure, from) {
  const { column, ofFile } = MEASURES[measure];
  const keys = group?.keys ?? [];
  const sums = (once) => `count(*)${once} AS files${ofFile === null ? '' : `, sum(${ofFile})${once} AS ${column}`}\n${from}`;
  const part = (links, once) => `SELECT ${keys.map(([key, name]) => `${key === name ? key : `${key} AS ${name}`}, `).join('')}${sums(once)} AND link_count ${links}`
    + (group === null ? '' : `\nGROUP BY ${keys.map((_, i) => i + 1).join(', ')}`);
  const singles = group?.ranges?.map(([name, condition]) => `SELECT '${name}' AS label, ${sums('')} AND link_count <= 1 AND ${condition}\nHAVING count(*) > 0`);
  const parts = [...singles ?? [part('<= 1', '')], part('> 1', ' WITHIN DISTINCT (inode)')];
  return `SELECT ${group === null ? '' : `${group.label} AS ${group.name}, `}sum(files) AS files${ofFile === null ? '' : `, sum(${column}) AS ${column}`} FROM (\n`
    + `${parts.join('\nUNION ALL\n').replace(/^/gm, '  ')}\n) parts${group === null ? '' : '\nGROUP BY 1'}`;
}

/** Returns the query for the groups of a view at a version, or at the latest one for null. Its columns are the grouping, `files` and the measure. */
function groups(view, version) {
  const { column, ofFile } = MEASURES[view.measure];
  if (view.by === 'directory' && view.only.length === 0) {
    return `SELECT path AS directory, files${ofFile === null ? '' : `, ${column}`}\n`
      + `FROM DU(${visibleLiteral(view.path)}, 1${version === null ? '' : `, snapshot => ${integer(version)}`})`;
  }
  return totalsQuery(grouping(view), view.measure, `FROM files${version === null ? '' : ` FOR VERSION AS OF ${integer(version)}`}\n`
    + `WHERE type <> 'DIRECTORY'${view.path === null || view.path === '/' ? '' : ` AND starts_with(path, ${visibleLiteral(`${view.path}/`)})`}`
    + view.only.map(([kind, value]) => `\n  AND ${isOfAccount(kind, value)}`).join(''));
}

/** Returns the query of a view. A comparison has the columns `latest`, `earlier` and `growth` after the grouping. */
export function viewQuery(view) {
  const { column } = MEASURES[view.measure];
  if (view.since === null) {
    return `${groups(view, null)}\nORDER BY ${column} DESC NULLS LAST, 1`;
  }
  const by = `"${view.by}"`;
  const nested = (version) => `(\n${groups(view, version).replace(/^/gm, '  ')}\n)`;
  return `WITH n AS ${nested(null)}, s AS ${nested(view.since)}\n`
    + `SELECT coalesce(n.${by}, s.${by}) AS ${by}, n.${column} AS latest, s.${column} AS earlier,\n`
    + `  coalesce(n.${column}, 0) - coalesce(s.${column}, 0) AS growth\n`
    + `FROM n FULL JOIN s ON n.${by} = s.${by}\nORDER BY greatest(n.${column}, s.${column}) DESC NULLS LAST, 1`;
}

/** Returns the query for the size of a directory in each of some snapshots. */
export function growthQuery({ path, measure }, snapshots) {
  return `SELECT s.label, s.read_version, d.${MEASURES[measure].column}\n`
    + `FROM nokv.snapshots s, LATERAL DU(${visibleLiteral(path)}, snapshot => s.read_version) d\n`
    + `WHERE s.read_version IN (${snapshots.map((one) => integer(one.version)).join(', ')})\nORDER BY s.read_version`;
}

/** Returns a difference with its sign. */
export function signed(value, format) {
  return value === 0 ? 'no change' : `${value > 0 ? '+' : '−'}${format(Math.abs(value))}`;
}
