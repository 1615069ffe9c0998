// CSV (RFC 4180): a query result as a file, and the rows of a stored file.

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

/**
 * Returns the first `rows` of a text, and `hasMore` if the file has further ones. The separator is a comma, or a semicolon if the first line has more of those.
 *
 * @param isCut whether the text ends before its file, so that its last row may be incomplete
 */
export function parseCsv(source, isTabbed, isCut, limit) {
  const first = source.split('\n', 1)[0].replace(/"[^"]*"/g, '');
  const separator = isTabbed ? '\t' : first.split(';').length > first.split(',').length ? ';' : ',';
  const rows = [];
  let [row, field, isQuoted, i] = [[], '', false, 0];
  for (let start = 0; i < source.length && rows.length < limit; i++) {
    const c = source[i];
    if (c === '"' && isQuoted && source[i + 1] === '"') {
      field += source[i++];
    } else if (c === '"' && (isQuoted || i === start)) {
      isQuoted = !isQuoted;
    } else if (!isQuoted && (c === separator || c === '\n')) {
      row.push(field);
      [field, start] = ['', i + 1];
      if (c === '\n') {
        rows.push(row);
        row = [];
      }
    } else if (isQuoted || c !== '\r' || source[i + 1] !== '\n') {
      field += c;
    }
  }
  if (!isCut && (row.length > 0 || field !== '')) {
    rows.push([...row, field]);
  }
  return { rows, hasMore: isCut || i < source.length };
}
