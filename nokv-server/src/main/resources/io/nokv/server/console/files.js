// The file browser: a directory or a file at one version, or its differences between two.

import { comparison } from './compare.js';
import { crumbs, dropDown, icon, mountChoice, name, offeredSql, pager, relatedPages, segments } from './controls.js';
import { Coverage, unknownSize } from './coverage.js';
import { details, owner, scanWarning } from './details.js';
import { differences } from './diff.js';
import { gallery } from './gallery.js';
import { ask, el, notice, to } from './page.js';
import { isImage } from './preview.js';
import { integer } from './query.js';
import { describeSearch, isSearch, NO_SEARCH, readSizes, searchForms, searchPage, viewOf } from './search.js';
import { describeSnapshot, restoreVersion, takeSnapshot, versionOptions } from './snapshots.js';
import { bytes, count, date, exact, permissions, shown } from './text.js';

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
    others.length === 0 || (stat.type === 'DIRECTORY' && !listing.may.compare) ? null
      : dropDown('since', 'Compare with', [['', 'No comparison'], ...others], where.since ?? '', (since) => go({ ...NO_SEARCH, since: since || null, old: null }))];
}

function jump(where) {
  const input = el('input', {
    id: 'jump', type: 'text', placeholder: 'Go to a name or /path', 'aria-label': 'Go to a name or an absolute path', spellcheck: 'false', autocomplete: 'off',
  });
  return el('form', {
    onsubmit: (event) => {
      event.preventDefault();
      const place = input.value.startsWith('/') ? { path: input.value } : { from: input.value || null };
      location.hash = to('files', { ...where, ...place, ...NO_SEARCH, since: null, sort: null, order: null });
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

/** Returns the link to an item. A click on another entry than a directory selects it, and keeps the listing. */
function link(item, href, select) {
  const element = el('a', { href }, icon(item.stat.type), name(item.name));
  if (item.stat.type !== 'DIRECTORY') {
    element.addEventListener('click', (event) => {
      if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
        event.preventDefault();
        history.replaceState(null, '', href);
        select(item.name, true);
      }
    });
  }
  return element;
}

function row({ stat }, anchor, time) {
  const isDirectory = stat.type === 'DIRECTORY';
  return el('tr', {}, el('th', { scope: 'row' }, anchor, stat.target === null ? null : el('span', { class: 'quiet' }, ' → ', name(stat.target))),
    el('td', { class: 'size', title: isDirectory ? null : `${exact(stat.size)} bytes` }, isDirectory ? '…' : bytes(Number(stat.size))),
    el('td', { class: 'wide mode' }, el('code', {}, permissions(stat))), el('td', { class: 'wide owner', title: `uid ${stat.uid}, gid ${stat.gid}` }, name(owner(stat))),
    el('td', { class: 'wide' }, date(Number(BigInt(stat[`${time}_ns`]) / 1000000n))));
}

/** Adds the sizes of the directories to their rows, and marks those that are incomplete. */
async function showSizes(listing, where, rows, signal) {
  const directories = listing.items.filter((item) => item.stat.type === 'DIRECTORY' && rows.get(item.name)?.matches('tr'));
  if (directories.length === 0) {
    return;
  }
  const cell = (item) => rows.get(item.name).querySelector('.size');
  const known = [];
  const [coverage] = await Promise.all([Coverage.read(where, signal), readSizes(where, directories.map((item) => item.stat.inode), signal, (i, size) => {
    const word = size === null ? 'unknown' : unknownSize(directories[i].stat.scan, Number(size.files), Number(size.directories));
    cell(directories[i]).textContent = word ?? bytes(Number(size.bytes));
    if (word === null) {
      cell(directories[i]).title = `${exact(size.bytes)} bytes in ${count(Number(size.files), 'file', 'files')}`;
      known.push(directories[i]);
    }
  })]);
  known.forEach((item) => cell(item).prepend(coverage.mark(absolute(listing.tree, item.name), item.stat.scan) ?? ''));
}

function absolute(directory, itemName) {
  return itemName.startsWith('/') ? itemName : `${directory === '/' ? '' : directory}/${itemName}`;
}

function emptyText(listing, where, from) {
  if (where.view === 'images' && listing.items.length > 0) {
    return 'There are no images among the entries of this page.';
  }
  return isSearch(where) ? 'Nothing was found.' : scanWarning(listing.way) !== null ? 'No entries are known.'
    : from === null ? 'This directory is empty.' : 'There are no entries from this name on.';
}

function exportButton(listing) {
  const status = el('span', { class: 'quiet', role: 'status' });
  return el('p', { class: 'export' }, el('button', {
    type: 'button', class: 'plain small',
    onclick: async ({ target }) => {
      target.disabled = true;
      status.textContent = 'Reading the matches…';
      status.textContent = await listing.download().catch((error) => shown(error.message));
      target.disabled = false;
    },
  }, 'Download CSV'), status);
}

/** Adds a page of a listing or of a search to `page`, and then the figures that take longer. */
async function directory(page, listing, where, query, signal) {
  const position = isSearch(where) || where.sort !== null || where.order !== null ? 'after' : 'from';
  const from = query.get(position);
  const panel = el('aside', { class: 'card details', 'aria-label': 'Attributes', 'aria-live': 'polite' },
    ...(listing.details === null ? [el('p', { class: 'quiet' }, isSearch(where) ? 'Select a file to see its attributes.' : 'These are the directories that you have access to.')]
      : details(listing.details, where, true, signal)));
  const rows = new Map();
  let latest = null;
  const select = async (selected, reveal) => {
    latest = selected;
    rows.forEach((element, key) => element.classList.toggle('selected', key === selected));
    const entry = await ask('entry', { mount: where.mount, path: absolute(where.path, selected), at: where.at }, { signal }).catch((error) => error);
    if (latest === selected) {
      panel.replaceChildren(...(entry instanceof Error ? [notice('problem', entry.message)] : details(entry, where, true, signal)));
      if (reveal && getComputedStyle(panel).position !== 'sticky') {
        panel.scrollIntoView({ block: 'nearest' });
      }
    }
  };
  const linkTo = (item) => link(item, to('files', { ...where, ...(item.stat.type === 'DIRECTORY' ? { path: item.path, ...NO_SEARCH, view: null } : { [position]: from, select: item.name }) }), select);
  const isByAccess = where.time === 'atime' && where.untimed === null && (where.older ?? where.newer) !== null;
  let entries;
  if (where.view === 'images') {
    listing.items.filter(isShownImage).forEach((item) => rows.set(item.name, linkTo(item)));
    entries = gallery([...rows].map(([key, anchor]) => [{ mount: where.mount, path: absolute(where.path, key), at: where.at, name: key }, anchor]), signal);
  } else {
    listing.items.forEach((item) => rows.set(item.name, row(item, linkTo(item), isByAccess ? 'atime' : 'mtime')));
    const heading = (title, kind) => el('th', { scope: 'col', class: kind }, title);
    const sorting = (title, sort, kind) => (listing.details === null && !isSearch(where) ? heading(title, kind) : sortHeading(where, title, sort, kind));
    entries = el('table', { class: 'listing' }, el('thead', {}, el('tr', {}, sorting('Name', null), sorting('Size', 'size'), heading('Mode', 'wide mode'),
      heading('Owner', 'wide'), isByAccess ? heading('Accessed', 'wide') : sorting('Modified', 'modified', 'wide'))), el('tbody', { onkeydown: moveFocus }, ...rows.values()));
  }
  const total = el('b', { class: 'total', role: 'status' });
  page.append(el('div', { class: 'split' }, el('section', { class: 'card', 'aria-label': 'Entries' }, scanWarning(listing.way),
    !isSearch(where) ? null : el('p', { class: 'found quiet' }, total, ...describeSearch(where), el('a', { href: to('files', { ...where, ...NO_SEARCH }) }, 'Clear the search')),
    isSearch(where) && rows.size > 0 ? exportButton(listing) : null,
    rows.size === 0 ? el('p', { class: 'quiet' }, emptyText(listing, where, from)) : entries,
    pager(from === null ? null : to('files', where), listing.next === null ? null : to('files', { ...where, [position]: listing.next }))), panel),
  isSearch(where) ? offeredSql(where.mount, listing.sql) : '');
  await Promise.all([query.has('select') ? select(query.get('select'), false) : null, showSizes(listing, where, rows, signal),
    isSearch(where) && rows.size > 0 ? listing.total().then((text) => total.append(`${text} `, listing.coverage.markOfTotal() ?? '')) : null]);
}

function isShownImage(item) {
  return item.stat.type === 'FILE' && isImage(item.name);
}

function compareFile(listing, where, signal) {
  const title = (version) => (version === null ? 'Latest' : versionOptions(listing.snapshots, version).find(([one]) => one === version)[1]);
  return comparison([[where.old ?? where.path, where.since], [where.path, where.at]]
    .map(([path, at], i) => ({ file: { mount: where.mount, path, at }, title: `${i === 0 ? 'Before' : 'After'}: ${title(at)}` })), signal);
}

export async function files(page, query, signal) {
  const wanted = { mount: query.get('mount'), path: query.get('path'), at: query.get('at') };
  const view = viewOf(query);
  const order = isSearch(view) || query.has('since') ? {} : { sort: view.sort, order: view.order, after: query.get('after') };
  if (order.after) {
    integer(order.after.split(':')[0]);
  }
  let listing;
  try {
    listing = await ask('browse', { ...wanted, inode: query.get('inode'), from: query.get('from'), ...order }, { signal });
  } catch (error) {
    if (error.status !== 400 && error.status !== 404) {
      throw error;
    }
    page.append(el('h1', {}, 'Files'), notice('problem', error.message, el('p', { class: 'links' },
      wanted.at === null ? null : el('a', { href: to('files', { ...wanted, at: null }) }, 'Show the latest version'),
      order.sort || order.order ? el('a', { href: to('files', wanted) }, 'List the directory by name') : null,
      el('a', { href: to('files') }, 'Go to the top'))));
    return;
  }
  const isDirectory = listing.details === null || listing.details.stat.type === 'DIRECTORY';
  const where = {
    mount: listing.mount, path: listing.details?.path ?? null, at: wanted.at, since: listing.details === null ? null : query.get('since'),
    old: isDirectory ? null : query.get('old'), view: query.get('view') === 'images' ? 'images' : null, ...view,
  };
  const isListed = isDirectory && where.since === null;
  let warnings = [];
  let problem = null;
  if (isListed && isSearch(where)) {
    try {
      listing.coverage = await Coverage.read(where, signal);
      Object.assign(listing, await searchPage(where, listing, listing.coverage, query.get('after'), signal));
      warnings = [listing.coverage.warning(), where.time === 'atime' ? listing.coverage.accessTimeWarning() : null].filter((one) => one !== null);
    } catch (error) {
      problem = notice('problem', shown(error.message), el('p', { class: 'links' },
        el('a', { href: to('files', { ...where, ...NO_SEARCH, sort: null, order: null }) }, 'List the directory by name')));
    }
  }
  const search = searchForms(where);
  page.append(el('h1', { class: 'unseen' }, 'Files'),
    el('div', { class: 'tools' }, crumbs(listing, (path) => to('files', { ...where, ...NO_SEARCH, path, old: null, view: null })),
      isDirectory ? relatedPages('files', where.mount, where.path) : null, mountChoice('files', listing)),
    el('div', { class: 'tools' }, ...versionChoices(listing, where),
      where.at === null ? null : el('span', { class: 'badge past' }, 'Historical version'), el('span', { class: 'grow' }), directoryAction(listing, where)),
    ...(isDirectory ? [el('div', { class: 'tools finders' }, search.field, search.toggle, jump(where),
      isListed && (where.view !== null || listing.items.some(isShownImage))
        ? segments('view', 'View', [['list', 'List'], ['images', 'Images']], where.view ?? 'list', (chosen) => {
          location.hash = to('files', { ...where, from: query.get('from'), after: query.get('after'), view: chosen === 'list' ? null : chosen });
        }) : null), search.filters] : []), ...warnings);
  if (problem !== null) {
    page.append(problem);
  } else if (isListed) {
    await directory(page, listing, where, query, signal);
  } else if (where.since === null) {
    page.append(el('section', { class: 'card details', 'aria-label': 'Attributes' }, ...details(listing.details, where, false, signal)));
  } else {
    const area = el('section', { class: isDirectory ? 'card differences' : 'stack', 'aria-label': 'Comparison' }, el('p', { class: 'quiet' }, 'Comparing…'));
    page.append(area);
    area.replaceChildren(...await (isDirectory ? differences(where, query.get('skip'), signal) : compareFile(listing, where, signal))
      .catch((error) => [notice('problem', shown(error.message))]));
  }
}
