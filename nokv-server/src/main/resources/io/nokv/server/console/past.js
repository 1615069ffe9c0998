// Snapshots, and who else keeps the past.

import { listCard, name } from './controls.js';
import { actions } from './dialog.js';
import { ask, el, table, to, visitor } from './page.js';
import { describeSnapshot, restoreVersion, retireSnapshot } from './snapshots.js';
import { bytes, date, shown, time } from './text.js';

function section(id, title, about, columns, rows, none) {
  return el('section', { class: 'card', 'aria-labelledby': id }, el('h2', { id }, title), about ? el('p', { class: 'quiet' }, about) : null,
    rows.length === 0 ? el('p', { class: 'quiet' }, none) : table(columns, rows));
}

function directory({ mount, path }) {
  return path === null ? '(deleted directory)' : visitor.mayAct ? el('a', { href: to('versions', { mount, path }) }, name(`${mount}:${path}`)) : name(`${mount}:${path}`);
}

function snapshotActions(one) {
  const isInTree = one.path !== null && !one.path.startsWith('/.trash/');
  return actions(isInTree && one.may_restore ? restoreVersion('Restore', describeSnapshot(one), { ...one, inode: one.root }, one.at, describeSnapshot(one)) : null,
    one.may_retire ? retireSnapshot(one) : null);
}

export async function past(page, _, signal) {
  const answer = await ask('past', {}, { signal });
  const since = (millis) => time(Math.max(0, answer.now_millis - millis) / 1000);
  const readers = (list) => list.map((one) => [el('bdi', {}, shown(one.name)), since(one.since_millis)]);
  page.append(el('h1', {}, 'History'),
    el('p', {}, `Historical versions are kept for ${time(answer.retention_millis / 1000)}. All versions are readable`,
      answer.oldest_millis === 0 ? '.' : ` from ${date(answer.oldest_millis)}.`),
    listCard('Snapshots', 'There are no snapshots.', [['Directory', 'long'], ['Label', 'long'], ['Created'], ['Actions', 'number']],
      answer.snapshots.toSorted((a, b) => a.created_millis - b.created_millis).map((one) => [directory(one), name(one.label), date(one.created_millis),
        visitor.mayAct ? snapshotActions(one) : null]),
      el('p', { class: 'quiet' }, 'These are the snapshots of all mounts, oldest first. Each keeps its version from being deleted.')),
    answer.drafts.length === 0 ? '' : listCard('Drafts', '', [['Draft', 'long'], ['Base version']],
      answer.drafts.toSorted((a, b) => a.base_millis - b.base_millis).map((one) => [directory(one), date(one.base_millis)]),
      el('p', { class: 'quiet' }, 'A draft keeps the version of its creation or last merge, as a snapshot does.')));
  if (answer.readers) {
    page.append(
      section('readers', 'Readers of old versions', 'Garbage collection keeps the versions that these transactions, cursors and comparisons read.',
        ['Reader', 'Age of the version'], readers(answer.readers), 'There are no such readers.'),
      section('files', 'Storage engine snapshots', 'Obsolete table files stay on disk while these readers are open.', ['Reader', 'Open for'], readers(answer.files), 'There are no such readers.'),
      section('log', 'Retained log', null, ['Retained for', 'Size'], answer.log.map((one) => [el('bdi', {}, shown(one.name)), bytes(one.bytes)]), 'No part of the log is retained for a reader.'));
  }
}
