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

/** Returns the `text` at the start of a file, which is null unless it is UTF-8, and `isCut` if the file has more. */
export async function readText(file, limit, signal) {
  const { blob, isCut } = await readFile(file, limit, signal);
  const data = await blob.arrayBuffer();
  try {
    // A stream tolerates a character that the limit has cut.
    const text = new TextDecoder('utf-8', { fatal: true }).decode(data, { stream: isCut });
    return { text: text.includes('\0') ? null : text, isCut };
  } catch {
    return { text: null, isCut };
  }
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
  const { text, isCut } = await readText(file, MAX_TEXT_BYTES, signal);
  if (text === null || text === '') {
    return [quiet(text === null ? 'There is no preview, because the file is neither an image nor UTF-8 text.' : 'The file is empty.')];
  }
  if (/\.[ct]sv$/i.test(file.path) && text.includes('\n')) {
    return table(text, /\.tsv$/i.test(file.path), isCut);
  }
  return [el('pre', { class: 'scroll', tabindex: 0 }, shownLines(text)), ...(isCut ? [quiet(`The first ${bytes(MAX_TEXT_BYTES)}`)] : [])];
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
