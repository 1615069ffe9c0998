// The largest, the coldest and the fastest-growing trees of a source.

import { name } from './controls.js';
import { ask, el, meter, to } from './page.js';
import { bytes, date } from './text.js';

function column(kind, title, about, none, trees, { mount, path }, query, sign = '') {
  return el('section', { class: `trees ${kind}`, 'aria-label': title }, el('h3', {}, title), el('p', { class: 'quiet' }, trees.length === 0 ? none : about),
    el('ol', {}, ...trees.map((tree) => el('li', { title: `Last used ${date(tree.last_use_millis)}` },
      el('a', { href: to('space', { mount, path: tree.path, ...query }) }, name(tree.path.slice(path === '/' ? 1 : path.length + 1))),
      el('span', {}, sign + bytes(tree.bytes)), meter([['own', tree.bytes]], trees[0].bytes)))));
}

/** Returns the three lists of a source. `isAllocated` says whether they count allocated bytes. */
export async function notableTrees(source, isAllocated, signal) {
  const { mount, path } = source;
  const usesReads = source.maintains_atime !== false;
  const answer = await ask('trees', { mount, path, bytes: isAllocated ? 'allocated' : null, time: usesReads ? 'atime' : null }, { signal });
  if (answer.too_large) {
    return [el('p', { class: 'quiet' }, 'This tree is too large to rank its directories here. ', el('a', { href: to('space', { mount, path }) }, 'Open Space'))];
  }
  const { baseline, cold_days: coldDays, recent_days: recentDays } = answer;
  const verb = usesReads ? 'read or written' : 'written';
  return answer.largest.length === 0 ? [] : [
    column('largest', 'Largest', isAllocated ? 'By space on disk' : 'By apparent size', '', answer.largest, source, {}),
    column('coldest', 'Coldest', `No file ${verb} for ${coldDays} days`, `Each directory has a file that was ${verb} within ${coldDays} days.`, answer.coldest, source, {}),
    baseline === null
      ? column('growing', 'Fastest-growing', `By files written in the last ${recentDays} days`, `No file was written in the last ${recentDays} days.`, answer.growing, source, {})
      : column('growing', 'Fastest-growing', `Since the snapshot of ${date(baseline.created_millis)}`, `No directory has grown since the snapshot of ${date(baseline.created_millis)}.`,
        answer.growing, source, {}, '+')];
}
