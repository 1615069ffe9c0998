// The differences below a directory between two versions.

import { grid, icon, name, pager } from './controls.js';
import { actions } from './dialog.js';
import { ask, el, to } from './page.js';
import { bytes, count, exact } from './text.js';

const KINDS = { CREATED: 'Created', REMOVED: 'Removed', LINKED: 'Linked', RENAMED: 'Renamed', CHANGED: 'Changed' };

function size(change, side) {
  return side === null || side.size === null || change.type === 'DIRECTORY' ? ''
    : el('span', { title: `${exact(side.size)} bytes` }, bytes(Number(side.size)));
}

/** Returns the elements that show one page of differences. */
export async function differences({ mount, path, at, since }, skip, signal) {
  const page = await ask('diff', { mount, path, at, since, skip }, { signal });
  if (page.changes.length === 0) {
    return [el('p', { class: 'quiet' }, 'The two versions do not differ below this directory.')];
  }
  const link = (side, version) => el('a', { href: to('files', { mount, path: side.path, at: version }) }, name(side.path));
  const rows = page.changes.map((change) => [
    el('span', { class: `badge ${change.kind.toLowerCase()}` }, KINDS[change.kind]),
    el('span', {}, icon(change.type), ...(change.kind === 'RENAMED' ? [link(change.before, since), ' → '] : []),
      change.after === null ? link(change.before, since) : link(change.after, at)),
    size(change, change.before), size(change, change.after), change.attributes.join(', ').toLowerCase(),
    change.type === 'FILE' && change.before !== null && change.after !== null && change.attributes.length > 0
      ? actions(el('a', { href: to('files', { mount, path: change.after.path, at, since, old: change.before.path }) }, 'Compare')) : null]);
  const first = Number(skip ?? 0);
  const isComplete = first === 0 && page.next === null;
  return [el('h2', {}, isComplete ? count(rows.length, 'difference', 'differences') : `Differences ${count(first + 1)} to ${count(first + rows.length)}`),
    grid('Differences', [['Change'], ['Path', 'long'], ['Size before', 'number'], ['Size after', 'number'], ['Changed attributes'], ['Actions', 'number']], rows),
    pager(first === 0 ? null : to('files', { mount, path, at, since }),
      page.next === null ? null : to('files', { mount, path, at: page.to, since, skip: page.next }))].filter((part) => part !== null);
}
