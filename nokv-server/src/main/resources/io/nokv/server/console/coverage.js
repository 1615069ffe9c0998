// The limits of an index: the marks on totals that miss entries, and the files whose access times mean nothing.

import { name } from './controls.js';
import { ask, el, notice, to, visitor } from './page.js';
import { visibleLiteral } from './query.js';
import { bytes, count } from './text.js';

const MAX_NAMED = 3;

/** Returns whether a path is that of a directory, or is below it. The directory null is the whole mount. */
export function isWithin(path, directory) {
  return directory === null || directory === '/' || `${path}/`.startsWith(`${directory}/`);
}

/** Returns the badge of a total that misses entries. */
export function incompleteMark() {
  return el('span', { class: 'badge past incomplete', title: 'The index may lack entries of this directory.' }, 'incomplete');
}

/** Returns the word that replaces the size of a directory which the import has not read and of which nothing is stored, or else null. */
export function unknownSize(scan, files, directories) {
  return scan === 'READ' || files > 0 || directories > 1 ? null : scan === 'UNREAD' ? 'unreadable' : 'excluded';
}

function sentence({ kind, path, count: number }) {
  return {
    UNFINISHED: ['No scan of ', name(path), ' has finished yet. Repeat it, or remove the source with ', el('code', { class: 'option' }, 'drop_source'), '.'],
    REJECTED: ['The last scan of ', name(path), ` rejected ${count(number, 'key or row', 'keys or rows')}, which no total counts.`],
    NONCURRENT: ['The bucket of ', name(path), ` also stores ${bytes(number)} of noncurrent versions, which no total counts.`],
    UNLISTED: ['The source of ', name(path), ' has more unreadable directories than are listed. Any total below it may miss entries.'],
  }[kind];
}

export class Coverage {
  /** Reads the coverage of a directory, or of all that the user sees of a mount if `path` is null. */
  static async read({ mount, path, at }, signal) {
    return Object.assign(new Coverage(), await ask('coverage', { mount, path, at }, { signal }));
  }

  /** Returns the mark for the total of a directory, or null. `scan` is the state of the directory itself. */
  mark(path, scan = 'READ') {
    const isIncomplete = scan !== 'READ' || this.gaps.some((gap) => isWithin(gap.path, path));
    return isIncomplete ? incompleteMark() : null;
  }

  /** Returns the mark for the total of the whole view, or null. */
  markOfTotal() {
    return this.gaps.length > 0 ? incompleteMark() : null;
  }

  /** Returns a warning that names the gaps, or null if there are none. The directory's own state has the warning of `scanWarning`. */
  warning() {
    const unread = this.gaps.filter((gap) => gap.kind === 'UNREAD' && gap.path !== this.path);
    const others = this.gaps.filter((gap) => gap.kind !== 'UNREAD');
    return unread.length + others.length === 0 ? null : notice('warning', 'The totals are incomplete.',
      unread.length === 0 ? null : el('p', {}, `The last scan could not read ${count(unread.length, 'directory', 'directories')}: `,
        ...unread.slice(0, MAX_NAMED).flatMap((gap, i) => [i === 0 ? '' : ', ', name(gap.path)]), unread.length > MAX_NAMED ? ', …' : '.'),
      ...others.slice(0, MAX_NAMED).map((gap) => el('p', {}, ...sentence(gap))),
      visitor.mayAct && this.access_times.length > 0 ? el('p', {}, el('a', { href: to('sources') }, 'Open Sources')) : null);
  }

  /**
   * Returns the SQL condition for the files whose access time shows their use. The nearest source above a file decides. Only the files of a file tree
   * have allocated bytes, which distinguishes them from objects and from files that were written to NoKV.
   */
  hasAccessTime() {
    const condition = (source) => (source?.maintained === false ? 'FALSE' : `atime IS NOT NULL${source?.is_list ? '' : ' AND allocated_bytes IS NOT NULL'}`);
    const nearestFirst = this.access_times.toSorted((a, b) => b.path.length - a.path.length || (b.maintained === false) - (a.maintained === false));
    const isAbove = (source) => isWithin(this.path ?? '/', source.path);
    const rest = condition(nearestFirst.find(isAbove));
    const below = nearestFirst.filter((source) => !isAbove(source));
    return below.every((source) => condition(source) === rest) ? rest
      : `CASE${below.map((source) => ` WHEN starts_with(path, ${visibleLiteral(`${source.path}/`)}) THEN ${condition(source)}`).join('')} ELSE ${rest} END`;
  }

  /** Returns the warning for a view that uses access times, or null if all sources maintain them. */
  accessTimeWarning() {
    const causes = this.access_times.length === 0 ? [['No source is recorded here, so NoKV cannot tell whether reads update these times.']]
      : this.access_times.filter((source) => source.maintained !== true).slice(0, MAX_NAMED).map(({ path, maintained }) => (maintained === false
        ? ['The source of ', name(path), ' does not maintain access times, so the last access of its files is unknown.']
        : ['NoKV cannot tell whether the source of ', name(path), ' maintains access times.']));
    return causes.length === 0 ? null : notice('warning', 'These times may not show which files are unused.', ...causes.map((parts) => el('p', {}, ...parts)));
  }
}
