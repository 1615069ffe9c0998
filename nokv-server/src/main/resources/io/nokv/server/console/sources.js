// The first page: how full each source is, its notable trees, and the coverage and the age of its index.

import { name } from './controls.js';
import { incompleteMark } from './coverage.js';
import { facts } from './details.js';
import { ask, el, meter, notice, to } from './page.js';
import { filesLink, readSizes } from './search.js';
import { bytes, count, date, percent, time } from './text.js';
import { notableTrees } from './trees.js';

const KINDS = { IMPORT: 'import', LOAD: 'listing', FOLLOWER: 'follower' };

function quiet(...text) {
  return el('p', { class: 'quiet' }, ...text);
}

function badge(kind, text) {
  return el('span', { class: `badge ${kind}` }, text);
}

/** Returns the capacity. `indexed` are the allocated bytes of the source's entries, or null if they are unknown. */
function capacity({ capacity_bytes: size, free_bytes: free }, indexed) {
  if (size === null || free === null) {
    return [el('p', {}, 'Unknown')];
  }
  const used = size - free;
  const own = Math.min(used, indexed ?? 0);
  return [el('p', {}, el('b', { class: free < size / 10 ? 'tight' : null }, `${percent(used / size)} used`), `, ${bytes(free)} free of ${bytes(size)}`),
    meter([['own', own], ['others', used - own]], size),
    indexed === null ? null : el('ul', { class: 'legend' }, el('li', {}, el('i', { class: 'key key-own' }), 'Indexed ', el('b', {}, bytes(own))),
      el('li', {}, el('i', { class: 'key key-others' }), 'Other or reserved ', el('b', {}, bytes(used - own))))];
}

function coverage(source) {
  const { mount, unread, unread_directories: missed } = source;
  return [el('p', {}, source.scanned_millis === null ? 'No scan has finished yet.' : missed === null ? 'Unknown' : missed === 0 ? 'The last scan read all directories.'
    : `The last scan could not read ${count(missed, 'directory', 'directories')}${unread.length === 0 ? '.' : ':'}`),
  unread.length === 0 ? null : el('ul', {}, ...unread.map((path) => el('li', {}, el('a', { href: to('files', { mount, path }) }, name(path)))),
    missed > unread.length ? el('li', { class: 'quiet' }, `and ${count(missed - unread.length)} more`) : null),
  source.rejected_keys > 0 ? el('p', {}, `It rejected ${count(source.rejected_keys, ...(source.kind === 'LOAD' ? ['row', 'rows'] : ['key', 'keys']))}, which no total counts.`) : null,
  source.noncurrent_bytes > 0 ? el('p', {}, `The bucket also stores ${bytes(source.noncurrent_bytes)} of noncurrent versions.`) : null,
  source.maintains_atime === false ? quiet('The source has no access times.') : null];
}

function age({ mount, started_millis: started, scanned_millis: scanned, follower }, now) {
  const ago = (millis) => (now - millis < 60000 ? 'less than a minute ago' : `${time((now - millis) / 1000)} ago`);
  return [follower === null ? null : el('p', {}, follower.active ? badge('created', 'following') : badge('removed', 'no follower'), ' ',
    follower.caught_up_millis === null ? '' : `Up to date ${ago(follower.caught_up_millis)}`),
  follower?.problems > 0 ? el('p', {}, el('a', { href: to('pipelines', { mount }) }, count(follower.problems, 'open problem', 'open problems'))) : null,
  scanned === null ? null : el('p', {}, `Scanned ${ago(scanned)}`, el('span', { class: 'quiet' }, ` (${date(scanned)})`)),
  started !== null && (scanned === null || started > scanned) ? quiet(`A scan that started ${ago(started)} is running, or was interrupted.`) : null];
}

/** Returns the card of a source, and the functions that add its size and its notable trees. */
function card(source, answer) {
  const { mount, path } = source;
  const total = el('p', { class: 'big' }, el('small', {}, 'Summing…'));
  const space = el('div', {}, ...capacity(source, null));
  // The directory's total then includes the entries of another source.
  const isShared = answer.sources.some((other) => other !== source && other.mount === mount && `${other.path}/`.startsWith(path === '/' ? '/' : `${path}/`));
  const trees = el('div', { class: 'notable' });
  let isAllocated = false;
  const showSize = (size) => {
    if (size === null) {
      total.replaceChildren(el('small', {}, 'The size is unknown.'));
      return;
    }
    const allocated = Number(size.allocated_bytes);
    isAllocated = allocated > 0 && !isShared;
    const value = isAllocated ? size.allocated_bytes : size.bytes;
    total.replaceChildren(el('a', { href: to('space', { mount, path }) }, el('data', { value }, bytes(Number(value)))),
      el('small', {}, isAllocated ? ' on disk in ' : ' of apparent size in ', el('a', { href: filesLink({ mount, path }) }, count(Number(size.files), 'file', 'files')), isShared ? ', with other sources ' : ' '),
      source.unread_directories > 0 || source.rejected_keys > 0 || source.noncurrent_bytes > 0 || source.scanned_millis === null ? incompleteMark() : '');
    space.replaceChildren(...capacity(source, isShared || allocated === 0 ? null : allocated).filter((part) => part !== null));
  };
  const element = el('section', { class: 'card stack source' },
    el('div', {}, el('h2', {}, el('a', { href: to('files', { mount, path }) }, name(answer.mounts > 1 ? `${mount}:${path}` : path)), ' ', badge('', KINDS[source.kind])),
      quiet(name(source.address), source.host === '' ? null : ' on ', name(source.host))), total,
    facts(['Capacity', space], ['Coverage', ...coverage(source)], ['Age', ...age(source, answer.now_millis)]), trees);
  const showTrees = async (signal) => trees.replaceChildren(...await notableTrees(source, isAllocated, signal).catch((error) => [quiet(name(error.message))]));
  return { source, element, showSize, showTrees };
}

export async function sources(page, _, signal) {
  const answer = await ask('sources', {}, { signal });
  if (answer.disabled !== null) {
    throw new Error(answer.disabled);
  }
  const cards = answer.sources.map((source) => card(source, answer));
  page.append(el('h1', { class: 'unseen' }, 'Sources'),
    answer.more ? notice('warning', `Only the first ${cards.length} sources are shown. The table nokv.imports has all of them.`) : '',
    cards.length > 0 ? el('div', { class: 'sources' }, ...cards.map(({ element }) => element))
      : el('p', { class: 'card' }, 'You can see no source. ', el('code', {}, 'nokv import'), ' indexes a file tree or a bucket, and ', el('code', {}, 'nokv load'), ' a listing.'));
  for (const [mount, some] of Map.groupBy(cards, ({ source }) => source.mount)) {
    await readSizes({ mount, at: null }, some.map(({ source }) => source.inode), signal, (i, size) => some[i].showSize(size));
  }
  for (const { showTrees } of cards) {
    await showTrees(signal);
  }
}
