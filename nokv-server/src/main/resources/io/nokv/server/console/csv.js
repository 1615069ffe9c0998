// A query result as CSV (RFC 4180).

import { shown } from './text.js';

// A spreadsheet evaluates a cell that starts with one of these signs, even in quotes. In many locales a semicolon also starts a cell. The shell's
// format safe-csv has the same rule.
const FORMULA_START = /(?<=^|;)(?=[\p{Zs}"]*[-=+@\uff0d\uff1d\uff0b\uff20])/gu;

function text(value) {
  return `"${shown(value).replace(FORMULA_START, "'").replaceAll('"', '""')}"`;
}

/** Returns the text of the file. Text is quoted, numbers are not, and NULL is an empty field. The byte order mark makes Excel read UTF-8. */
export function csv({ columns, rows }) {
  const field = (value, i) => (value === null ? '' : columns[i].number ? value : text(value));
  return `\ufeff${[columns.map((column) => text(column.name)), ...rows.map((row) => row.map(field))].map((line) => `${line.join(',')}\r\n`).join('')}`;
}
