// The tables and functions that the SQL page lists and completes.

import { name } from './controls.js';
import { el } from './page.js';
import { read } from './query.js';

/** The built-in tables and views have lower OIDs. */
const FIRST_USER_OID = 100000;

/** Returns the tables and views that the user may read, each with its columns, the kinds of those that users have created, and the names of the functions. */
export async function readCatalog(mount, signal) {
  const [columns, functions, own] = await read(mount, signal,
    'SELECT quote_ident(table_name) AS table_text, quote_ident(column_name) AS column_text,'
      + ' data_type, table_schema = current_schema AS is_default FROM information_schema.columns'
      + " WHERE lower(table_schema) NOT IN ('pg_catalog', 'information_schema', 'all_mounts') ORDER BY table_name, table_schema, ordinal_position",
    'SELECT DISTINCT proname FROM pg_catalog.pg_proc ORDER BY proname',
    `SELECT quote_ident(relname) AS table_text, relkind FROM pg_catalog.pg_class WHERE relkind IN ('r', 'v') AND oid >= ${FIRST_USER_OID}`);
  const kinds = new Map(own.map((row) => [row.table_text, row.relkind]));
  const tables = new Map();
  for (const row of columns) {
    const isHidden = !row.is_default.startsWith('t') && kinds.has(row.table_text);
    const table = (isHidden ? 'nokv.' : '') + row.table_text;
    tables.set(table, [...(tables.get(table) ?? []), { name: row.column_text, type: row.data_type }]);
  }
  return { tables, kinds, functions: functions.map((row) => row.proname) };
}

/** Returns the list of tables. `insert` puts a text into the editor. */
export function tableList({ tables, kinds }, insert) {
  const button = (text, ...label) => el('button', { type: 'button', class: 'word', onclick: () => insert(text) }, ...label);
  const item = ([table, columns]) => el('li', {}, el('details', {}, el('summary', {}, name(table)),
    button(`SELECT * FROM ${table} LIMIT 100`, 'Insert a query'),
    ...columns.map((column) => button(column.name, name(column.name), el('span', { class: 'quiet' }, column.type.replace('character varying', 'varchar').replace(' without time zone', ''))))));
  return el('div', { class: 'table-groups' }, ...[['Users’ tables', 'r'], ['Users’ views', 'v'], ['Built-in', undefined]].flatMap(([title, kind]) => {
    const some = [...tables].filter(([table]) => kinds.get(table) === kind);
    return some.length === 0 ? [] : [el('h3', {}, title), el('ul', { 'aria-label': title }, ...some.map(item))];
  }));
}
