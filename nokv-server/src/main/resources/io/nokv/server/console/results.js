// The results and errors of the SQL page.

import { save } from './bytes.js';
import { name } from './controls.js';
import { csv } from './csv.js';
import { el, notice } from './page.js';
import { count, shown, shownLines, time } from './text.js';

const ROWS_PER_STEP = 200;
const MAX_CELL_CHARACTERS = 2000;
const EXCERPT_CHARACTERS = 80;

function download(result) {
  save(new Blob([csv(result)], { type: 'text/csv;charset=utf-8' }), 'result.csv');
}

function cell(value, column) {
  if (value === null) {
    return el('td', { class: column.number ? 'number null' : 'null' }, 'NULL');
  }
  const isCut = value.length > MAX_CELL_CHARACTERS;
  return el('td', { class: column.number ? 'number' : null }, name(isCut ? value.slice(0, MAX_CELL_CHARACTERS) : value),
    isCut ? el('span', { class: 'null' }, ` … (${count(value.length)} characters; the CSV file has all)`) : null);
}

function rowsOf(result) {
  const body = el('tbody', {});
  const more = el('button', { type: 'button', class: 'plain' }, 'Show more rows');
  const region = el('div', { class: 'scroll rows', role: 'region', 'aria-label': 'Rows', tabindex: 0 }, el('table', { class: 'grid-table' },
    el('thead', {}, el('tr', {}, ...result.columns.map((column) =>
      el('th', { scope: 'col', class: column.number ? 'number' : null, title: column.type.toLowerCase() }, name(column.name))))), body), more);
  const add = () => {
    body.append(...result.rows.slice(body.rows.length, body.rows.length + ROWS_PER_STEP)
      .map((row) => el('tr', {}, ...row.map((value, i) => cell(value, result.columns[i])))));
    if (body.rows.length === result.rows.length) {
      if (document.activeElement === more) {
        region.focus();
      }
      more.remove();
    }
  };
  more.addEventListener('click', add);
  add();
  return region;
}

/** Returns a line that says how many columns of `region` are out of view, with buttons that scroll to them. It is hidden while all fit. */
function hiddenColumns(region) {
  const text = el('span', { class: 'grow', role: 'status' });
  const button = (label, direction) => el('button', {
    type: 'button', class: 'plain small', 'aria-label': `Scroll ${direction < 0 ? 'left' : 'right'}`, onclick: () => region.scrollBy(direction * region.clientWidth * 0.8, 0),
  }, label);
  const [left, right] = [button('←', -1), button('→', 1)];
  const line = el('p', { class: 'more-columns', hidden: true }, text, left, right);
  const update = () => {
    const box = region.getBoundingClientRect();
    const headings = [...region.querySelectorAll('th')].map((heading) => heading.getBoundingClientRect());
    const before = headings.filter((heading) => heading.left < box.left - 1).length;
    const after = headings.filter((heading) => heading.right > box.left + region.clientWidth + 1).length;
    line.hidden = before + after === 0;
    text.textContent = `${count(headings.length, 'column', 'columns')}: ${[before > 0 ? `${before} more to the left` : null, after > 0 ? `${after} more to the right` : null]
      .filter((part) => part).join(', ')}`;
    left.setAttribute('aria-disabled', String(before === 0));
    right.setAttribute('aria-disabled', String(after === 0));
  };
  region.addEventListener('scroll', update, { passive: true });
  const resized = new ResizeObserver(() => requestAnimationFrame(update));
  resized.observe(region);
  resized.observe(region.firstChild);
  return line;
}

/** Returns the element for the result of one statement. */
export function result(one) {
  const took = el('span', { class: 'quiet' }, time(one.seconds));
  if (one.columns.length === 0) {
    const summary = one.changed === null ? one.command : `${one.command}: ${count(Number(one.changed), 'row', 'rows')}`;
    return el('section', { class: 'card result' }, el('div', { class: 'summary' }, el('h2', {}, summary), took));
  }
  if (one.command === 'EXPLAIN') {
    return el('section', { class: 'card result' }, el('div', { class: 'summary' }, el('h2', {}, 'Plan'), took),
      el('pre', { class: 'scroll plan', tabindex: 0 }, shownLines(one.rows.map((row) => row.join(' ')).join('\n'))));
  }
  const region = rowsOf(one);
  return el('section', { class: 'card result' },
    el('div', { class: 'summary' }, el('h2', {}, `${one.truncated ? 'First ' : ''}${count(one.rows.length, 'row', 'rows')}`), took,
      el('button', { type: 'button', class: 'plain', onclick: () => download(one) }, one.truncated ? 'Download these rows as CSV' : 'Download CSV')),
    one.truncated ? notice('warning', 'The result exceeds the limit of the console and is incomplete. Narrow the query, or use a SQL client.') : null,
    hiddenColumns(region), region);
}

/** Returns the elements that show the word at `offset` in its line. */
function place(text, offset) {
  const before = text.slice(0, offset).split('\n');
  const rest = text.slice(offset).split('\n', 1)[0];
  const word = rest.match(/^([\p{L}\p{N}_]+|.?)/u)[0];
  return [el('p', {}, `Line ${before.length}, column ${[...before.at(-1)].length + 1}:`),
    el('pre', {}, shownLines(before.at(-1).slice(-EXCERPT_CHARACTERS)), el('mark', {}, shown(word) || ' '),
      shownLines(rest.slice(word.length, word.length + EXCERPT_CHARACTERS)))];
}

/** Returns the element for an error. The run started at `start` in `text`. */
export function failure({ failure: error, statements }, text, start, isReadOnly) {
  const which = statements > 1 && error.statement > 0 ? ` in statement ${error.statement} of ${statements}` : '';
  return notice('problem', shownLines(error.message), el('p', { class: 'quiet' }, `SQLSTATE ${error.state}${which}`),
    ...(error.offset === null ? [] : place(text, start + error.offset)),
    error.state === '25006' && isReadOnly ? el('p', {}, 'Select “Allow writes” to run this statement.') : null);
}
