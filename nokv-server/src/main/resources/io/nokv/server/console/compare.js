// A file beside its earlier version.

import { download } from './bytes.js';
import { name } from './controls.js';
import { facts, owner } from './details.js';
import { alignLines } from './lines.js';
import { ask, el, notice, to } from './page.js';
import { isImage, preview, readText } from './preview.js';
import { bytes, count, exact, instant, permissions, shown } from './text.js';

const MAX_TEXT_BYTES = 2 << 20;
const CONTEXT_LINES = 3;
const MAX_ROWS = 2000;
const MAX_LINE_CHARACTERS = 2000;

/** Returns the lines with their ends. A line that the limit has cut is omitted. */
function linesOf({ text, isCut }) {
  return text.match(isCut ? /[^\n]*\n/gy : /[^\n]*\n|[^\n]+/gy) ?? [];
}

function cells(lines, index, kind) {
  if (index === null) {
    return [el('td', { class: 'blank' }), el('td', { class: 'blank' })];
  }
  const line = lines[index];
  const text = line.replace(/\r?\n$/, '');
  // The end of a line may be its only difference.
  const end = kind === null ? null : line.endsWith('\r\n') ? ' (CRLF)' : line.endsWith('\n') ? null : ' (no line break)';
  return [el('td', { class: kind }, String(index + 1)), el('td', { class: kind },
    el(kind === 'removed' ? 'del' : kind === 'created' ? 'ins' : 'span', {}, name(text.slice(0, MAX_LINE_CHARACTERS).replaceAll('\t', '  ')), text.length > MAX_LINE_CHARACTERS ? '…' : null),
    end === null ? null : el('span', { class: 'quiet' }, end))];
}

function lineTable(texts) {
  const [a, b] = texts.map(linesOf);
  const rows = alignLines(a, b);
  const isCut = texts.some((one) => one.isCut);
  const changed = (side) => rows.filter((row) => !row.isSame && row[side] !== null).length;
  const body = [];
  let [skipped, i] = [0, 0];
  const skip = () => body.push(el('tr', { class: 'skipped' }, el('td', { colspan: 4 }, count(skipped, 'unchanged line', 'unchanged lines'))));
  for (; i < rows.length && body.length < MAX_ROWS; i++) {
    if (rows.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).every((row) => row.isSame)) {
      skipped++;
      continue;
    }
    if (skipped > 0) {
      skip();
      skipped = 0;
    }
    body.push(el('tr', {}, ...cells(a, rows[i].before, rows[i].isSame ? null : 'removed'), ...cells(b, rows[i].after, rows[i].isSame ? null : 'created')));
  }
  if (skipped > 0) {
    skip();
  }
  const isEqual = rows.every((row) => row.isSame);
  return el('section', { class: 'card stack', 'aria-label': 'Lines' },
    el('h2', {}, isEqual ? `The ${isCut ? 'compared parts' : 'texts'} are equal` : `${count(changed('before'), 'line', 'lines')} removed, ${count(changed('after'))} added`),
    isCut ? notice('warning', `Only the first ${bytes(MAX_TEXT_BYTES)} of each version are compared, so the last differences may come from that limit.`) : null,
    i < rows.length ? notice('warning', `Only the first ${count(MAX_ROWS)} rows are shown. Download both versions to see all differences.`) : null,
    isEqual ? null : el('table', { class: 'lines' }, el('colgroup', {}, el('col', { class: 'line-number' }), el('col'), el('col', { class: 'line-number' }), el('col')), el('tbody', {}, ...body)));
}

function side({ file, title, entry }, hasPreview, signal) {
  const heading = el('h2', {}, entry === null ? title : el('a', { href: to('files', file) }, title));
  if (entry === null) {
    return el('section', { class: 'card details' }, heading, el('p', { class: 'quiet' }, name(file.path), ' does not exist in this version.'));
  }
  const { stat, content } = entry;
  const isReadable = content?.unavailable === null;
  return el('section', { class: 'card details' }, heading,
    facts(['Path', name(entry.path)], ['Size', `${exact(stat.size)} bytes`], ['Modified', instant(stat.mtime_ns)], ['Mode', el('code', {}, permissions(stat))], ['Owner', name(owner(stat))],
      stat.target === null ? null : ['Target', name(stat.target)]),
    content === null ? null : el('p', { class: 'file-actions' }, isReadable ? download(file, Number(stat.size), signal) : el('span', { class: 'quiet' }, `No preview: ${shown(content.unavailable)}.`)),
    isReadable && hasPreview ? preview(file, signal) : null);
}

/** Returns the elements that show two versions of a file. Each of `versions` has a `file` and a `title`, and the earlier one comes first. */
export async function comparison(versions, signal) {
  const sides = await Promise.all(versions.map(async (one) => ({
    ...one,
    entry: await ask('entry', one.file, { signal }).catch((error) => {
      if (error.status !== 404) {
        throw error;
      }
      return null;
    }),
  })));
  const areTexts = sides.every(({ file, entry }) => entry?.content?.unavailable === null && !isImage(file.path));
  const texts = areTexts ? await Promise.all(sides.map(({ file }) => readText(file, MAX_TEXT_BYTES, signal))) : null;
  const hasLines = texts?.every(({ text }) => text !== null) ?? false;
  return [el('div', { class: 'pair sides' }, ...sides.map((one) => side(one, !hasLines, signal))), ...(hasLines ? [lineTable(texts)] : [])];
}
