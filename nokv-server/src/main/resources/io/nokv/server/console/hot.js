// Directories that are read and changed most.

import { el, follow, meter, table, to } from './page.js';
import { rate, shown } from './text.js';

const AGAIN_MILLIS = 5000;

function amount(value, highest) {
  return el('div', { class: 'amount' }, rate(value), meter([['own', value]], highest));
}

export async function hot(page, _, signal) {
  const failure = el('p', { class: 'tight', role: 'alert' });
  const card = el('div', { class: 'card' });
  const draw = ({ directories }) => {
    if (card.contains(document.activeElement)) {
      return;
    }
    const highest = Math.max(...directories.map((one) => Math.max(one.reads_per_second, one.writes_per_second)));
    const mounts = new Set(directories.map((one) => one.mount));
    card.replaceChildren(directories.length === 0 ? el('p', { class: 'quiet' }, 'No directory is under notable load.')
      : table(['Directory', 'Reads', 'Writes'], directories.map((one) => [
        el('a', { href: to('space', { mount: one.mount, path: one.path }) }, el('bdi', {}, shown(mounts.size > 1 ? `${one.mount}:${one.path}` : one.path))),
        amount(one.reads_per_second, highest), amount(one.writes_per_second, highest)])));
  };
  await follow('hot', AGAIN_MILLIS, signal, draw, (error) => {
    failure.textContent = error ? error.message : '';
  });
  page.append(el('h1', {}, 'Hot directories'), failure, card,
    el('p', { class: 'quiet' }, 'Reads count rows, and writes count changes. The rates are estimated from samples and averaged over the last few seconds.'));
}
