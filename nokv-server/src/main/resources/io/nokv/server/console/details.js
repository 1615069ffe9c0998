// The attributes of one entry.

import { download } from './bytes.js';
import { changes } from './changes.js';
import { grid, icon, name, typeName } from './controls.js';
import { el, notice, to } from './page.js';
import { preview } from './preview.js';
import { bytes, exact, instant, permissions, shown } from './text.js';

/** Returns a list of terms, each followed by its values. */
export function facts(...pairs) {
  return el('dl', {}, ...pairs.filter((pair) => pair !== null).map(([term, ...value]) => el('div', {}, el('dt', {}, term), el('dd', {}, ...value))));
}

/** Returns the owner and the group by their names in the source, or else by their numbers. */
export function owner(stat) {
  return `${stat.owner_name || stat.uid}:${stat.group_name || stat.gid}`;
}

function account(known, kind, id) {
  return known === '' ? `${kind} ${id}` : `${shown(known)} (${kind} ${id})`;
}

function size(value) {
  return Number(value) < 1024 ? `${value} bytes` : `${bytes(Number(value))} (${exact(value)} bytes)`;
}

function excerpt(value) {
  return el('span', {}, name(value.text), value.truncated ? el('span', { class: 'quiet' }, ` … (${exact(value.bytes)} bytes)`) : null);
}

function xattrs(entry) {
  return entry.xattrs.length === 0 ? [] : [el('h3', {}, 'Extended attributes'),
    el('div', { class: 'xattrs' }, facts(...entry.xattrs.map((one) => [name(one.name), excerpt(one.value)]))),
    entry.more_xattrs ? el('p', { class: 'quiet' }, `Only the first ${entry.xattrs.length} are shown. The SQL table xattrs has all of them.`) : null];
}

function extents(content) {
  return [grid('Extents', [['Offset', 'number'], ['Length', 'number'], ['Blob'], ['Offset in the blob', 'number']],
    content.extents.map((one) => [exact(one.offset), exact(one.length), el('code', { class: 'copy' }, one.blob), exact(one.blob_offset)])),
  content.more_extents ? el('p', { class: 'quiet' }, `Only the first ${content.extents.length} extents are shown.`) : null];
}

/** A location is any text that a client stored, so it is never a link. */
function reference({ content }) {
  if (content === null) {
    return [];
  }
  const kinds = { NONE: 'not recorded', EXTENTS: 'extents', INLINE: 'inline' };
  return [el('h3', {}, 'Content'), content.problem !== null ? el('p', { class: 'quiet' }, name(content.problem))
    : el('div', { class: 'content' }, facts(content.kind === 'LOCATION' ? ['Location', name(content.location)] : ['Kind', kinds[content.kind]],
      content.data === null ? null : ['Data', excerpt(content.data)], content.checksum === '' ? null : ['Checksum', name(content.checksum)]),
    ...(content.extents.length === 0 ? [] : extents(content)))];
}

/** Returns a warning if the import has not read a directory on a way, and otherwise null. */
export function scanWarning(way) {
  const step = way.findLast(({ scan }) => scan !== 'READ');
  return step === undefined ? null : notice('warning', 'These entries may be outdated or missing.',
    el('p', {}, name(step.path), step.scan === 'UNREAD' ? ' could not be read in the source.' : ' is excluded from the import.'));
}

/** Returns the marks of a directory in its source, or an empty string. */
function sourceMarks(stat) {
  return [stat.mount_point ? 'mount point' : null, stat.scan === 'READ' ? null : stat.scan.toLowerCase()].filter((mark) => mark !== null).join(', ');
}

/** Returns the download and the preview of a regular file. */
function fileBytes({ path, stat, content }, { mount, at }, isBeside, signal) {
  if (content === null || content.problem !== null) {
    return [];
  }
  if (content.unavailable !== null) {
    return [el('p', { class: 'quiet file-actions' }, `No preview or download: ${shown(content.unavailable)}.`)];
  }
  const file = { mount, path, at };
  return [el('p', { class: 'file-actions' }, download(file, Number(stat.size), signal), isBeside ? el('a', { href: to('files', file) }, 'Open') : null), preview(file, signal)];
}

/** Returns the elements of the details panel. `where` has the mount and the version, and `isBeside` says that the panel is beside a listing. */
export function details(entry, where, isBeside, signal) {
  const { stat } = entry;
  const { source } = entry;
  return [el('h2', {}, icon(stat.type), name(entry.path.slice(entry.path.lastIndexOf('/') + 1) || '/')),
    facts(source === null ? ['Path', name(entry.path)]
      : ['Real path', el('span', { class: 'copy' }, name(source.path)), source.host === '' ? null : el('span', { class: 'quiet' }, ' on ', name(source.host))],
    ['Owner', `${account(stat.owner_name, 'uid', stat.uid)}, ${account(stat.group_name, 'gid', stat.gid)}`], stat.type === 'DIRECTORY' ? null : ['Size', size(stat.size)]),
    ...fileBytes(entry, where, isBeside, signal),
    facts(source === null || source.path === entry.path ? null : ['In NoKV', name(entry.path)], ['Type', typeName(stat.type)], stat.target === null ? null : ['Target', name(stat.target)],
      stat.type.endsWith('DEVICE') ? ['Device', stat.rdev] : null, ['Mode', el('code', {}, permissions(stat)), ` (${stat.mode.toString(8).padStart(4, '0')})`],
      sourceMarks(stat) === '' ? null : ['In the source', sourceMarks(stat)], ['Links', stat.links], ['Inode', stat.inode], ['Version', stat.version], ['Modified', instant(stat.mtime_ns)],
      ['Changed', instant(stat.ctime_ns)], ['Accessed', (stat.atime_ns ?? null) === null ? 'Unknown' : instant(stat.atime_ns)], ['Created', instant(stat.created_ns)]),
    ...reference(entry), ...xattrs(entry), changes(where, entry, signal)].filter((part) => part !== null);
}
