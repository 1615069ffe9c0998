// The history of one entry, from the journal of its mount.

import { name } from './controls.js';
import { el, notice } from './page.js';
import { integer, literal, millis, read } from './query.js';
import { bytes, date, exact, shown } from './text.js';

const STEP = 25;
const COMPARED = ['mode', 'uid', 'gid', 'link_count', 'mtime_ns', 'xattrs', 'location', 'version_id', 'etag', 'checksum'];
const NAMES = { link_count: 'links', mtime_ns: 'modification time', xattrs: 'extended attributes', version_id: 'object version', etag: 'ETag' };
const CAUSES = { LINK: 'Linked', RESTORE: 'Restored', CLONE: 'Cloned', TRASH: 'Moved to the trash' };

/** Returns the query for the changes at a path and the renames of its ancestors. The journal has an index on paths, but none on inodes. */
function query(path, inode, bound) {
  const paths = path.split('/').slice(1).map((_, i, names) => literal(`/${names.slice(0, i + 1).join('/')}`));
  return 'SELECT id, version, changed_at, operation, cause, path, old_path, user_name, size, old_size, '
    + COMPARED.map((column) => `${column} IS DISTINCT FROM old_${column} AS ${column}_differs`).join(', ')
    + ` FROM nokv.changes WHERE path IN (${paths.join(', ')})${bound} AND (path = ${literal(path)} AND inode = ${integer(inode)}`
    + ` AND operation IN ('CREATE', 'UPDATE', 'RENAME', 'DELETE') OR path <> ${literal(path)} AND operation = 'RENAME') ORDER BY id DESC LIMIT ${STEP}`;
}

/** Yields the changes of an entry, newest first, and follows it through renames. */
async function* changesOf({ mount, at }, entry, signal) {
  let { path } = entry;
  let bound = at === null ? '' : ` AND version <= ${integer(at)}`;
  let exchanged = null;
  for (let hasMore = true; hasMore;) {
    const [rows] = await read(mount, signal, query(path, entry.stat.inode, bound));
    hasMore = rows.length === STEP;
    for (const row of rows) {
      bound = ` AND id < ${integer(row.id)}`;
      // The two rows of an exchange apply together, so the second one concerns the other entry.
      if (exchanged !== null && row.cause === 'EXCHANGE' && row.version === exchanged.version && row.old_path === exchanged.path) {
        exchanged = null;
        continue;
      }
      yield { ...row, isAncestor: row.path !== path };
      if (row.operation === 'CREATE' ? row.cause !== 'RESTORE' : row.operation === 'RENAME' && row.old_path === null) {
        return;
      }
      if (row.operation === 'RENAME') {
        path = row.old_path + path.slice(row.path.length);
        exchanged = row.cause === 'EXCHANGE' ? row : null;
        hasMore = true;
        break;
      }
    }
  }
}

function summary(change) {
  if (change.operation === 'RENAME') {
    return [change.isAncestor ? 'Its directory was moved from ' : 'Moved from ', change.old_path === null ? 'a hidden path' : name(change.old_path),
      ' to ', name(change.path)];
  }
  if (change.operation !== 'UPDATE') {
    return [CAUSES[change.cause] ?? (change.operation === 'CREATE' ? 'Created' : 'Deleted')];
  }
  const [before, after] = [change.old_size, change.size].map(Number);
  // Rounding would hide a small difference.
  const isClose = Math.abs(after - before) < after / 10;
  const parts = [...(change.size === change.old_size ? []
    : [isClose ? `size ${exact(change.old_size)} → ${exact(change.size)} bytes` : `size ${bytes(before)} → ${bytes(after)}`]),
  ...COMPARED.filter((column) => change[`${column}_differs`].startsWith('t')).map((column) => NAMES[column] ?? column)];
  return [parts.length === 0 ? 'Changed' : `Changed: ${parts.join(', ')}`];
}

/** Returns the section that shows the history of an entry. It reads the journal only when the user opens it. */
export function changes(where, entry, signal) {
  if (entry.path === '/') {
    return null;
  }
  const source = changesOf(where, entry, signal);
  const list = el('ol', { tabindex: -1 });
  const status = el('div', { class: 'quiet' });
  const load = async () => {
    status.replaceChildren('Loading…');
    try {
      for (let i = 0; i < STEP; i++) {
        const { value: change, done } = await source.next();
        if (done) {
          status.replaceChildren(list.hasChildNodes() ? '' : 'No changes are recorded. A mount records them only while it has a journal.');
          return;
        }
        list.append(el('li', {}, el('p', {}, ...summary(change)),
          el('p', { class: 'quiet', title: change.changed_at }, date(millis(change.changed_at)), change.user_name === null ? '' : ` by ${shown(change.user_name)}`)));
      }
      status.replaceChildren(el('button', { type: 'button', class: 'plain small', onclick: () => { list.focus({ preventScroll: true }); load(); } }, 'Show older changes'));
    } catch (error) {
      status.replaceChildren(notice('problem', shown(error.message)));
    }
  };
  const section = el('details', { class: 'changes' }, el('summary', {}, 'History'), list, status);
  section.addEventListener('toggle', load, { once: true });
  return section;
}
