// The preview of a file. An image is decoded to pixels and everything else is text, so stored HTML or SVG never becomes a part of the page.

import { readFile } from './bytes.js';
import { grid, name } from './controls.js';
import { parseCsv } from './csv.js';
import { el } from './page.js';
import { bytes, count, shown, shownLines } from './text.js';

const IMAGES = /\.(png|jpe?g|gif|webp|bmp|avif|ico)$/i;
const MAX_IMAGE_BYTES = 32 << 20;
const MAX_TEXT_BYTES = 256 << 10;
const MAX_PIXELS = 1600;
const MAX_ROWS = 200;
const MAX_COLUMNS = 100;
const MAX_CELL_CHARACTERS = 500;

export function isImage(path) {
  return IMAGES.test(path);
}

/** Returns a canvas with an image, scaled down to at most `pixels` on each side, and the image's own `width` and `height`. */
export async function drawImage(file, pixels, signal) {
  const { blob } = await readFile(file, MAX_IMAGE_BYTES, signal, (_, size) => {
    if (size > MAX_IMAGE_BYTES) {
      throw new Error(`The console shows images of up to ${bytes(MAX_IMAGE_BYTES)}.`);
    }
  });
  const image = await createImageBitmap(blob).catch(() => {
    throw new Error('The browser cannot decode this image.');
  });
  const { width, height } = image;
  const scale = Math.min(1, pixels / Math.max(width, height));
  const canvas = el('canvas', {
    width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)), role: 'img', 'aria-label': shown(file.path),
  });
  Object.assign(canvas.getContext('2d'), { imageSmoothingQuality: 'high' }).drawImage(image, 0, 0, canvas.width, canvas.height);
  image.close();
  return { canvas, width, height };
}

/** Returns the `data` at the start of a file, its `text`, which is null unless it is UTF-8, and `isCut` if the file has more. */
export async function readText(file, limit, signal) {
  const { blob, isCut } = await readFile(file, limit, signal);
  const data = new Uint8Array(await blob.arrayBuffer());
  return { text: decode(data, 'utf-8', isCut), isCut, data };
}

/** Returns the text of some bytes, or null if they are not a text in that encoding. */
function decode(data, encoding, isCut) {
  try {
    // A stream tolerates a character that the limit has cut.
    const text = new TextDecoder(encoding, { fatal: true }).decode(data, { stream: isCut });
    return text.includes('\0') ? null : text;
  } catch {
    return null;
  }
}

/** Returns the `text` and the `encoding` of bytes that are not UTF-8, as spreadsheets export them. The text is null for binary data. */
function decodeOther(data, isCut) {
  const encoding = { '255,254': 'UTF-16LE', '254,255': 'UTF-16BE' }[data.subarray(0, 2).join()] ?? 'Windows-1252';
  const text = decode(data, encoding, isCut);
  // Any bytes are valid Windows-1252, so control characters identify binary data.
  return { text: text === null || /[^\P{Cc}\t\n\f\r]/u.test(text) ? null : text, encoding };
}

function quiet(text) {
  return el('p', { class: 'quiet' }, text);
}

function table(text, isTabbed, isCut) {
  const { rows: [head = [], ...rows], hasMore } = parseCsv(text, isTabbed, isCut, MAX_ROWS + 1);
  const width = Math.max(head.length, ...rows.map((row) => row.length));
  const cells = (row) => Array.from({ length: Math.min(width, MAX_COLUMNS) }, (_, i) => row[i] ?? '')
    .map((cell) => (cell.length > MAX_CELL_CHARACTERS ? `${cell.slice(0, MAX_CELL_CHARACTERS)}…` : cell));
  return [grid('Rows', cells(head).map((title) => [shown(title)]), rows.map((row) => cells(row).map(name)), false, false),
    quiet(`${hasMore ? 'The first ' : ''}${count(rows.length, 'row', 'rows')}${width > MAX_COLUMNS ? `, and the first ${MAX_COLUMNS} of ${count(width)} columns` : ''}`)];
}

async function content(file, signal) {
  if (isImage(file.path)) {
    const { canvas, width, height } = await drawImage(file, MAX_PIXELS, signal);
    return [canvas, quiet(`${count(width)} × ${count(height)} pixels`)];
  }
  const { text: utf8, isCut, data } = await readText(file, MAX_TEXT_BYTES, signal);
  const { text, encoding } = utf8 === null ? decodeOther(data, isCut) : { text: utf8, encoding: null };
  if (text === null || text === '') {
    return [quiet(text === null ? 'There is no preview, because the file is neither an image nor UTF-8 text.' : 'The file is empty.')];
  }
  const note = encoding === null ? [] : [quiet(`The file is not UTF-8, and is shown as ${encoding}.`)];
  if (/\.[ct]sv$/i.test(file.path) && text.includes('\n')) {
    return [...table(text, /\.tsv$/i.test(file.path), isCut), ...note];
  }
  return [el('pre', { class: 'scroll', tabindex: 0 }, shownLines(text)), ...(isCut ? [quiet(`The first ${bytes(MAX_TEXT_BYTES)}`)] : []), ...note];
}

/** Returns an element that fills itself with the preview of a file. */
export function preview(file, signal) {
  const element = el('div', { class: 'preview loading' }, quiet('Loading the preview…'));
  content(file, signal).catch((error) => [quiet(shown(error.message))]).then((parts) => {
    element.replaceChildren(...parts);
    element.classList.remove('loading');
  });
  return element;
}
