// The images of a listing as a grid. It loads only those that come into view.

import { name } from './controls.js';
import { el } from './page.js';
import { drawImage } from './preview.js';
import { shown } from './text.js';

const PIXELS = 320;
/** The other requests of the page need slots at the server too. */
const MAX_LOADS = 3;

/** Returns the grid. `tiles` are pairs of a file and the link that selects it. */
export function gallery(tiles, signal) {
  const files = new Map();
  const queue = [];
  let loads = 0;
  const load = async () => {
    loads++;
    while (queue.length > 0 && !signal.aborted) {
      const frame = queue.shift();
      frame.replaceChildren(await drawImage(files.get(frame), PIXELS, signal)
        .then(({ canvas }) => canvas, (error) => el('span', { class: 'quiet', title: shown(error.message) }, 'No preview')));
    }
    loads--;
  };
  const observer = new IntersectionObserver((entries) => entries.filter((entry) => entry.isIntersecting).forEach(({ target }) => {
    observer.unobserve(target);
    queue.push(target);
    if (loads < MAX_LOADS) {
      load();
    }
  }), { rootMargin: '300px' });
  signal.addEventListener('abort', () => observer.disconnect());
  return el('ul', { class: 'gallery', 'aria-label': 'Images' }, ...tiles.map(([file, link]) => {
    const frame = el('span', { class: 'frame' });
    files.set(frame, file);
    observer.observe(frame);
    link.replaceChildren(frame, name(file.name));
    return el('li', {}, link);
  }));
}
