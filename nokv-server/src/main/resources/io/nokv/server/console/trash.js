// The removed files and trees that can still be restored.

import { grid, icon, mountChoice, name, pager } from './controls.js';
import { action, actions, field } from './dialog.js';
import { ask, el, POST, to } from './page.js';
import { bytes, date, editable, exact, time } from './text.js';

function restore(mount, item) {
  const original = editable(item.origin ?? '');
  return action('Restore', item.origin ?? item.path, () => ({
    title: 'Restore from the trash',
    text: ['Move ', el('b', {}, name(item.origin ?? item.path)), ' out of the trash.',
      item.indexed ? ' Only its index entries return: no file comes back in the source, and the next scan with --delete removes those that the source lacks.' : ''],
    fields: [field('path', 'Restore to', { required: true, value: original }, 'The parent directory must exist, and the name must be unused.')],
    confirm: 'Restore',
    act: async ({ path }) => `Restored ${(await ask('restore', { mount, name: item.name, to: path === original ? null : path }, POST)).path}.`,
  }));
}

export async function trash(page, query, signal) {
  const answer = await ask('trash', { mount: query.get('mount'), after: query.get('after') }, { signal });
  const { mount } = answer;
  const rows = answer.items.map((item) => [
    el('a', { href: to('files', { mount, path: item.path }) }, icon(item.type), name(item.origin ?? item.path), item.indexed ? el('span', { class: 'badge incomplete' }, 'index only') : null),
    item.usage === null ? 'not summed' : exact(item.usage.files),
    item.usage === null ? '' : el('span', { title: `${exact(item.usage.bytes)} bytes` }, bytes(Number(item.usage.bytes))),
    date(Number(BigInt(item.removed_ns) / 1000000n)), el('code', { class: 'copy' }, name(item.name)), actions(item.may_restore ? restore(mount, item) : null)]);
  const kept = Number(answer.kept_millis);
  page.append(el('div', { class: 'tools' }, el('h1', { class: 'grow' }, 'Trash'), mountChoice('trash', answer)),
    kept === 0 ? el('p', {}, 'The trash is disabled, because trashMillis is 0. Removed trees cannot be restored.')
      : el('p', {}, `A removed tree stays in the trash for ${time(kept / 1000)}.`),
    el('section', { class: 'card trash', 'aria-label': 'Removed trees' }, rows.length === 0 ? el('p', { class: 'quiet' }, 'The trash is empty.')
      : grid('Removed trees, oldest first', [['Original path', 'long'], ['Files', 'number'], ['Size', 'number'], ['Removed'], ['Name in the trash'], ['Actions', 'number']], rows, true),
    pager(query.has('after') ? to('trash', { mount }) : null, answer.next === null ? null : to('trash', { mount, after: answer.next }))));
}
