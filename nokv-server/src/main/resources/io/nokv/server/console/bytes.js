// Reads of a file's bytes, and downloads. The bytes never get a type that a browser would render.

import { el, request } from './page.js';
import { bytes, percent, shown } from './text.js';

/** The server's limit for one response. */
const REQUEST_BYTES = 2 << 20;
const MAX_DOWNLOAD_BYTES = 1 << 30;
const RELEASE_MILLIS = 60000;

/**
 * Reads the start of a file. All of its parts come from one version.
 *
 * @param file has `mount`, `path` and `at`, which is null for the latest version
 * @param accept is called after each part with the bytes so far and the file's size, and may throw
 * @returns `blob` with up to `limit` bytes, and `isCut` if the file has more
 */
export async function readFile({ mount, path, at }, limit, signal, accept = () => {}) {
  const parts = [];
  let [offset, size, version] = [0, limit, at];
  do {
    const response = await request('content', { mount, path, at: version, offset, length: Math.min(REQUEST_BYTES, limit - offset) }, { signal });
    [size, version] = [Number(response.headers.get('X-NoKV-Size')), response.headers.get('X-NoKV-Version')];
    parts.push(await response.blob());
    offset += parts.at(-1).size;
    accept(offset, size);
  } while (offset < Math.min(size, limit));
  return { blob: new Blob(parts, { type: 'application/octet-stream' }), isCut: offset < size };
}

/** Lets the browser save a blob as a file. */
export function save(blob, fileName) {
  const href = URL.createObjectURL(blob);
  el('a', { href, download: fileName }).click();
  setTimeout(() => URL.revokeObjectURL(href), RELEASE_MILLIS);
}

/** Returns the button that downloads a file, with its progress. Leaving the page cancels the download. */
export function download(file, size, signal) {
  const tooLarge = `The console downloads files of up to ${bytes(MAX_DOWNLOAD_BYTES)}. Use nokv pull, a mount or the S3 gateway.`;
  if (size > MAX_DOWNLOAD_BYTES) {
    return el('span', { class: 'quiet' }, tooLarge);
  }
  const status = el('span', { class: 'quiet', role: 'status' });
  const button = el('button', { type: 'button', class: 'plain small' }, 'Download');
  button.addEventListener('click', async () => {
    button.disabled = true;
    status.className = 'quiet';
    try {
      const { blob } = await readFile(file, MAX_DOWNLOAD_BYTES, signal, (done, all) => {
        if (all > MAX_DOWNLOAD_BYTES) {
          throw new Error(tooLarge);
        }
        status.textContent = done < all ? percent(done / all) : '';
      });
      save(blob, file.path.slice(file.path.lastIndexOf('/') + 1));
    } catch (error) {
      status.className = 'tight';
      status.textContent = `Nothing was saved: ${shown(error.message)}`;
    }
    button.disabled = false;
  });
  return el('span', { class: 'download' }, button, ' ', status);
}
