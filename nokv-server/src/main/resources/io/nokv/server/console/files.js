// The file browser: a directory at one version, or its differences between two.

import { changes } from './changes.js';
import { crumbs, dropDown, icon, mountChoice, name, pager, relatedPages } from './controls.js';
import { details, scanWarning } from './details.js';
import { differences } from './diff.js';
import { ask, el, notice, to } from './page.js';
import { computedPage, isComputed, viewOf } from './search.js';
import { describeSnapshot, restoreVersion, takeSnapshot, versionOptions } from './snapshots.js';
import { bytes, date, exact, permissions, shown } from './text.js';

function versionChoices(listing, where) {
  if (listing.details === null) {
    return [];
  }
  const { stat } = listing.details;
  const go = (choices) => { location.hash = to('files', { ...where, ...choices }); };
  const others = versionOptions(listing.snapshots, where.since).filter(([version]) => version !== where.at || version === where.since);
  return [
    dropDown('version', 'Version', [['', 'Latest'], ...versionOptions(listing.snapshots, where.at)], where.at ?? '',
      (at) => go({ at: at || null, inode: stat.inode })),
    stat.type !== 'DIRECTORY' || others.length === 0 || !listing.may.compare ? null
      : dropDown('since', 'Compare with', [['', 'No comparison'], ...others], where.since ?? '', (since) => go({ since: since || null }))];
}

function jump(where) {
  const input = el('input', {
    id: 'jump', type: 'text', placeholder: 'Go to a name or /path', 'aria-label': 'Go to a name or an absolute path', spellcheck: 'false', autocomplete: 'off',
  });
  return el('form', {
    onsubmit: (event) => {
      event.preventDefault();
      const place = input.value.startsWith('/') ? { path: input.value } : { from: input.value || null };
      location.hash = to('files', { ...where, ...place, since: null, sort: null, order: null, search: null });
    },
  }, input);
}

function searchField(where) {
  const input = el('input', {
    id: 'search', type: 'search', placeholder: 'Search', 'aria-label': 'Search for names in this directory and below it', spellcheck: 'false',
    autocomplete: 'off', value: where.search,
  });
  return el('form', {
    role: 'search',
    onsubmit: (event) => {
      event.preventDefault();
      location.hash = to('files', { ...where, since: null, search: input.value || null });
    },
  }, input);
}

function directoryAction(listing, where) {
  if (listing.details?.stat.type !== 'DIRECTORY' || where.path.startsWith('/.trash/')) {
    return null;
  }
  const target = { mount: where.mount, path: where.path, inode: listing.details.stat.inode };
  const snapshot = listing.snapshots.find((one) => one.version === where.at);
  if (where.at === null) {
    return listing.may.snapshot ? takeSnapshot(target) : null;
  }
  return listing.may.restore ? restoreVersion('Restore this version', null, target, where.at, snapshot ? describeSnapshot(snapshot) : `version ${where.at}`) : null;
}

/** Returns a column heading that sorts by `sort`, or reverses the order. Sizes and times start with the largest. */
function sortHeading(where, title, sort, kind) {
  const isCurrent = where.sort === sort;
  const descends = isCurrent ? where.order === null : sort !== null;
  return el('th', { scope: 'col', class: kind, 'aria-sort': isCurrent ? (where.order === null ? 'ascending' : 'descending') : null },
    el('button', {
      id: `sort-${sort ?? 'name'}`, type: 'button', class: 'sort',
      onclick: () => { location.hash = to('files', { ...where, sort, order: descends ? 'desc' : null }); },
    }, title));
}

/** Moves the focus between the rows with the arrow keys. */
function moveFocus(event) {
  const row = event.target.closest('tr');
  const other = { ArrowDown: row?.nextElementSibling, ArrowUp: row?.previousElementSibling }[event.key];
  if (other) {
    event.preventDefault();
    other.querySelector('a').focus();
  }
}

function row(item, href, select) {
  const { stat } = item;
  const isDirectory = stat.type === 'DIRECTORY';
  const link = el('a', { href }, icon(stat.type), name(item.name));
  if (!isDirectory) {
    link.addEventListener('click', (event) => {
      if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
        event.preventDefault();
        history.replaceState(null, '', href);
        select(item.name, true);
      }
    });
  }
  return el('tr', {}, el('th', { scope: 'row' }, link, stat.target === null ? null : el('span', { class: 'quiet' }, ' → ', name(stat.target))),
    el('td', { title: isDirectory ? null : `${exact(stat.size)} bytes` }, isDirectory ? '' : bytes(Number(stat.size))),
    el('td', { class: 'wide' }, el('code', {}, permissions(stat))), el('td', { class: 'wide' }, `${stat.uid}:${stat.gid}`),
    el('td', { class: 'wide' }, date(Number(BigInt(stat.mtime_ns) / 1000000n))));
}

function directory(listing, where, query, signal) {
  const position = isComputed(where) ? 'after' : 'from';
  const from = query.get(position);
  const describe = (entry) => details(entry, changes(where, entry, signal));
  const panel = el('aside', { class: 'card details', 'aria-label': 'Attributes', 'aria-live': 'polite' },
    ...(listing.details === null ? [el('p', { class: 'quiet' }, 'These are the directories that you have access to.')] : describe(listing.details)));
  const rows = new Map();
  let latest = null;
  const select = async (selected, reveal) => {
    latest = selected;
    rows.forEach((element, key) => element.classList.toggle('selected', key === selected));
    const path = selected.startsWith('/') ? selected : `${where.path === '/' ? '' : where.path}/${selected}`;
    const content = await ask('entry', { mount: where.mount, path, at: where.at }, { signal })
      .then(describe, (error) => [notice('problem', error.message)]);
    if (latest === selected) {
      panel.replaceChildren(...content);
      if (reveal && getComputedStyle(panel).position !== 'sticky') {
        panel.scrollIntoView({ block: 'nearest' });
      }
    }
  };
  for (const item of listing.items) {
    const place = item.stat.type === 'DIRECTORY' ? { path: item.path, search: null } : { [position]: from, select: item.name };
    rows.set(item.name, row(item, to('files', { ...where, ...place }), select));
  }
  if (query.has('select') && listing.details !== null) {
    select(query.get('select'), false);
  }
  const heading = (title, kind) => el('th', { scope: 'col', class: kind }, title);
  const sorting = (title, sort, kind) => (listing.details === null ? heading(title, kind) : sortHeading(where, title, sort, kind));
  return el('div', { class: 'split' }, el('section', { class: 'card', 'aria-label': 'Entries' }, scanWarning(listing.way),
    where.search === null ? null : el('p', { class: 'found quiet' }, 'Names that contain “', name(where.search), '” in this directory and below it. ',
      el('a', { href: to('files', { ...where, search: null }) }, 'Clear the search')),
    rows.size === 0 ? el('p', { class: 'quiet' }, where.search !== null ? 'Nothing was found.' : scanWarning(listing.way) !== null ? 'No entries are known.'
      : from === null ? 'This directory is empty.' : 'There are no entries from this name on.')
      : el('table', { class: 'listing' }, el('thead', {}, el('tr', {}, sorting('Name', null), sorting('Size', 'size'), heading('Mode', 'wide'),
        heading('Owner', 'wide'), sorting('Modified', 'modified', 'wide'))), el('tbody', { onkeydown: moveFocus }, ...rows.values())),
    pager(from === null ? null : to('files', where), listing.next === null ? null : to('files', { ...where, [position]: listing.next }))), panel);
}

export async function files(page, query, signal) {
  const wanted = { mount: query.get('mount'), path: query.get('path'), at: query.get('at') };
  let listing;
  try {
    listing = await ask('browse', { ...wanted, inode: query.get('inode'), from: query.get('from') }, { signal });
  } catch (error) {
    if (error.status !== 400 && error.status !== 404) {
      throw error;
    }
    page.append(el('h1', {}, 'Files'), notice('problem', error.message, el('p', { class: 'links' },
      wanted.at === null ? null : el('a', { href: to('files', { ...wanted, at: null }) }, 'Show the latest version'),
      el('a', { href: to('files') }, 'Go to the top'))));
    return;
  }
  const isDirectory = listing.details === null || listing.details.stat.type === 'DIRECTORY';
  const where = {
    mount: listing.mount, path: listing.details?.path ?? null, at: wanted.at, since: isDirectory && listing.details !== null ? query.get('since') : null,
    ...viewOf(listing.details === null ? new URLSearchParams() : query),
  };
  let problem = null;
  if (isDirectory && where.since === null && isComputed(where)) {
    try {
      Object.assign(listing, await computedPage(where, query.get('after'), signal));
    } catch (error) {
      problem = notice('problem', shown(error.message), el('p', { class: 'links' },
        el('a', { href: to('files', { ...where, sort: null, order: null, search: null }) }, 'List the directory by name')));
    }
  }
  page.append(el('h1', { class: 'unseen' }, 'Files'),
    el('div', { class: 'tools' }, crumbs(listing, (path) => to('files', { ...where, path, search: null })),
      isDirectory ? relatedPages('files', where.mount, where.path) : null, mountChoice('files', listing)),
    el('div', { class: 'tools' }, ...versionChoices(listing, where),
      where.at === null ? null : el('span', { class: 'badge past' }, 'Historical version'), el('span', { class: 'grow' }), directoryAction(listing, where)),
    el('div', { class: 'tools finders' }, isDirectory && listing.details !== null ? searchField(where) : null, isDirectory ? jump(where) : null));
  if (problem !== null) {
    page.append(problem);
  } else if (!isDirectory) {
    page.append(el('section', { class: 'card details', 'aria-label': 'Attributes' }, ...details(listing.details, changes(where, listing.details, signal))));
  } else if (where.since === null) {
    page.append(directory(listing, where, query, signal));
  } else {
    const card = el('section', { class: 'card differences', 'aria-label': 'Comparison' }, el('p', { class: 'quiet' }, 'Comparing…'));
    page.append(card);
    card.replaceChildren(...await differences(where, query.get('skip'), signal).catch((error) => [notice('problem', error.message)]));
  }
}
