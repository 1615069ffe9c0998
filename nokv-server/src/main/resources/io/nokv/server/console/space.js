// The Space page, and its view of directories as a treemap and a table.

import { scanWarning } from './details.js';
import { bar, breakdown, linked, unknownAllocation } from './breakdown.js';
import { crumbs, dropDown, mountChoice, offeredSql, relatedPages, segments, showAll } from './controls.js';
import { Coverage, incompleteMark, unknownSize } from './coverage.js';
import { growth } from './growth.js';
import { ask, el, released, to, visitor } from './page.js';
import { filesLink } from './search.js';
import { versionOptions } from './snapshots.js';
import { bytes, count, shown } from './text.js';
import { label, legend, Tiles, topTiles } from './tiles.js';
import { ACCOUNTS, GROUPINGS, MEASURES, viewQuery } from './usage.js';


const MOST_ROWS = 200;
const MOST_FILES = 50;

/** Adds the pages of an answer up. */
class Sum {
  parts = [];
  own = null;
  /** The largest files of the directory itself. */
  files = [];
  rest = { parts: 0, files: 0, directories: 0, bytes: 0, size: 0 };

  add(page) {
    this.page = page;
    this.own ??= page.own;
    this.parts.push(...page.parts);
    for (const key of Object.keys(this.rest)) {
      this.rest[key] += page.rest?.[key] ?? 0;
    }
  }

  addFiles(files) {
    this.files = [...this.files, ...files].sort((a, b) => b.bytes - a.bytes).slice(0, MOST_FILES);
  }

  total(key) {
    return this.parts.reduce((sum, part) => sum + Math.max(0, part[key]), this.rest[key]);
  }

  /** What there is to show, the largest first. */
  items(key, { address, coverage }) {
    const { mount, path } = this.page;
    const join = (directory, name) => (directory === null ? name : `${directory === '/' ? '' : directory}/${name}`);
    const list = (filters) => (visitor.mayAct ? filesLink({ mount, path, ...filters }) : null);
    const items = this.parts.map((part) => ({
      ...part, kind: 'directory', href: part.denied ? null : to('space', { ...address, path: join(path, part.name) }),
      list: part.denied ? null : list({ path: join(path, part.name) }), isIncomplete: coverage.mark(join(coverage.path, part.name), part.scan) !== null,
      unknown: part.denied ? 'no access' : part.bytes < 0 ? 'too large to sum' : unknownSize(part.scan, part.files, part.directories),
    }));
    if (this.own) {
      // The total of the root does not include the trash.
      const trash = path === '/' ? this.parts.find((part) => part.name === '.trash')?.bytes ?? 0 : 0;
      // Until all subdirectories are summed, the remainder of the total is unknown.
      const size = this.page.next !== null ? 0 : Math.max(0, this.own.bytes >= 0 ? this.own.bytes - this.total('size') : this.own.total - this.total('bytes') + trash);
      const named = key === 'bytes' ? this.files.slice(0, this.own.files) : [];
      const others = Math.max(0, size - named.reduce((all, file) => all + file.bytes, 0));
      items.push(...named.map((file) => ({
        ...file, kind: 'file', files: 1, directories: 0, href: visitor.mayAct ? to('files', { mount, path: join(path, file.name) }) : null,
      })));
      if (this.own.files > named.length) {
        items.push({
          kind: 'own', name: named.length > 0 ? 'Other files in this directory' : 'Files in this directory', files: this.own.files - named.length,
          directories: 0, bytes: others, href: list({ find: 'here' }), list: list({ find: 'here' }),
        });
      } else if (others > 0) {
        items.push({ kind: 'own', name: 'The directory itself', files: 0, directories: 0, bytes: others });
      }
    }
    if (this.rest.parts > 0) {
      items.push({ kind: 'rest', name: count(this.rest.parts, 'smaller directory', 'smaller directories'), ...this.rest });
    }
    return items.sort((a, b) => b[key] - a[key]);
  }
}

function rows(items, key, total) {
  return items.slice(0, MOST_ROWS).map((item) => {
    const name = el('bdi', {}, label(item));
    return el('tr', { class: item.kind }, el('th', { scope: 'row' }, item.href ? el('a', { href: item.href }, name) : name, item.isIncomplete && !item.unknown ? incompleteMark() : null),
      el('td', {}, item.unknown ?? bytes(item.bytes)), bar(item.unknown ? 0 : item[key], total, item.list ?? item.href ?? null),
      el('td', {}, item.unknown ? 'unknown' : linked(item.files > 0 ? item.list ?? null : null, count(item.files))),
      el('td', { class: 'wide' }, item.unknown ? 'unknown' : count(item.directories)));
  });
}

/** Fills `area` with the treemap and its table. `sum` has the first page, and `where` are the parameters of further requests. */
async function directories(area, view, sum, where, signal) {
  const { heading, format } = MEASURES[view.measure];
  const key = view.measure === 'files' ? 'files' : 'bytes';
  const map = el('div', { class: 'treemap' });
  const body = el('tbody', {});
  const amount = el('p', { class: 'big', role: 'status' });
  const more = el('p', { class: 'quiet' });
  const colours = el('ul', { class: 'legend' });
  let survey = null;
  const draw = () => {
    const items = sum.items(key, view);
    const chosen = topTiles(items, key);
    const box = { width: map.clientWidth || 1, height: map.clientHeight || 1 };
    
    const focused = map.contains(document.activeElement) ? document.activeElement.getAttribute('href') : null;
    map.replaceChildren(...new Tiles(box, view, survey, format).addTop(chosen, key));
    map.classList.toggle('empty', chosen.shown.length === 0);
    if (chosen.shown.length === 0) {
      map.append(items.length > 0 && view.measure === 'allocated' ? unknownAllocation()
        : el('p', { class: 'quiet' }, scanWarning(sum.page.way) !== null ? 'No sizes are known.' : items.length === 0 ? 'This directory is empty.' : 'All files in this directory are empty.'));
    }
    [...map.querySelectorAll('a')].find((a) => focused !== null && a.getAttribute('href') === focused)?.focus();
    if (!body.contains(document.activeElement)) {
      body.replaceChildren(...rows(items, key, chosen.total));
    }
    more.textContent = items.length > MOST_ROWS ? `The table shows the largest ${MOST_ROWS} of ${count(items.length)} entries.` : '';
    // The total counts a file once, although several parts may have hard links to it. It omits the trash.
    const counted = sum.own?.total >= 0
      ? [{ bytes: sum.own.total, files: sum.own.total_files }, ...sum.parts.filter((part) => sum.page.path === '/' && part.name === '.trash')] : items;
    const files = counted.reduce((all, item) => all + item.files, 0);
    amount.replaceChildren(bytes(counted.reduce((all, item) => all + Math.max(0, item.bytes), 0)),
      el('small', {}, ' in ', linked(visitor.mayAct ? filesLink({ mount: view.mount, path: view.path }) : null, count(files, 'file', 'files')),
        sum.page.next === null || counted !== items ? '' : ' so far'),
      view.coverage.markOfTotal() ?? (scanWarning(sum.page.way) !== null || items.some((item) => item.isIncomplete) ? incompleteMark() : ''));
  };
  const query = view.path !== null ? viewQuery(view) : sum.parts.map((part) => viewQuery({ ...view, path: part.name })).join(';\n');
  area.append(el('div', { class: 'tools' }, amount, colours), map, el('div', { class: 'card' }, el('table', { class: 'parts' },
    el('thead', {}, el('tr', {}, el('th', { scope: 'col' }, 'Name'), el('th', { scope: 'col' }, key === 'files' ? MEASURES.apparent.heading : heading), el('td', { class: 'share wide' }),
      el('th', { scope: 'col' }, 'Files'), el('th', { scope: 'col', class: 'wide' }, 'Directories'))), body), showAll(), more), offeredSql(view.mount, query));
  const redraw = () => released().then(draw);
  const resized = new ResizeObserver(() => requestAnimationFrame(redraw));
  draw();
  resized.observe(map);
  signal.addEventListener('abort', () => resized.disconnect());
  const readSurvey = async () => {
    const usesReads = view.coverage.access_times.every((source) => source.maintained !== false);
    const { top, groups } = await ask('treemap', { mount: view.mount, path: sum.page.path, bytes: view.measure, by: view.colour, time: usesReads ? 'atime' : null }, { signal });
    survey = top;
    colours.replaceChildren(...(top === null ? [el('li', {}, 'This tree is too large for more levels. Open a directory to see them.')]
      : [view.colour === 'age' && top.value > 0 ? el('li', {}, usesReads ? 'Last used:' : 'Last modified:') : '', ...legend(view.colour, groups, format)]));
    await redraw();
  };
  await Promise.all([view.hasQueries ? readSurvey() : null, readRest(sum, where, redraw, signal)]);
}

/** Adds the further pages of directories, and then the largest files. */
async function readRest(sum, where, redraw, signal) {
  while (sum.page.next !== null) {
    sum.add(await ask('space', { ...where, next: sum.page.next }, { signal }));
    await redraw();
  }
  let next = sum.own?.files > 0 ? '' : null;
  while (next !== null) {
    const { mount, path } = sum.page;
    const part = await ask('files', { ...where, mount, path, next: next === '' ? null : next }, { signal });
    sum.addFiles(part.files);
    next = part.next;
    await redraw();
  }
}

function isTreemap(view) {
  return view.by === 'directory' && view.since === null && view.only.length === 0;
}

function controls(view, snapshots, hasQueries) {
  const go = (change) => { location.hash = to('space', { ...view.address, top: view.address.path === null ? 1 : null, ...change }); };
  return el('div', { class: 'tools' },
    hasQueries ? segments('by', 'By', Object.entries(GROUPINGS), view.by, (by) => go({ by: by === 'directory' ? null : by })) : null,
    view.by === 'age' ? dropDown('time', 'Since', [['mtime', 'last modified'], ['atime', 'last accessed']], view.time, (time) => go({ time })) : null,
    segments('measure', 'Size', Object.entries(MEASURES).map(([value, { title }]) => [value, title]), view.measure, (measure) => go({ measure })),
    hasQueries && isTreemap(view) ? segments('colour', 'Colour', [['age', 'Last use'], ['kind', 'Type']], view.colour, (colour) => go({ colour: colour === 'age' ? null : colour })) : null,
    snapshots.length === 0 && view.since === null ? null
      : dropDown('since', 'Compare with', [['', 'No comparison'], ...versionOptions(snapshots, view.since)], view.since ?? '', (since) => go({ since: since || null })));
}

export async function space(page, query, signal) {
  const known = (name, values) => (Object.hasOwn(values, query.get(name)) ? query.get(name) : null);
  const measure = known('measure', MEASURES);
  const sum = new Sum();
  // A link to the page starts below a chain of single directories. Any further parameter keeps the top of the mount.
  const descend = [...query.keys()].every((key) => key === 'mount') ? 1 : null;
  sum.add(await ask('space', { mount: query.get('mount'), path: query.get('path'), bytes: measure === null ? 'auto' : measure === 'allocated' ? measure : null, descend }, { signal }));
  const { mount, path, allocated } = sum.page;
  const where = { mount, path, bytes: allocated ? 'allocated' : null };
  if (mount === null) {
    page.append(el('h1', {}, 'Space'), el('p', {}, 'You have no access to any mount.'));
    return;
  }
  // The other views are queries of the table files, which omits the trash.
  const hasQueries = visitor.mayAct && !`${path}/`.startsWith('/.trash/');
  const only = Object.keys(ACCOUNTS).filter((kind) => hasQueries && query.has(kind)).map((kind) => [kind, query.get(kind)]);
  const [coverage, covering] = await Promise.all([Coverage.read({ mount, path }, signal),
    hasQueries && path !== null && only.length === 0 ? ask('snapshots', { mount, path }, { signal }) : null]);
  const address = {
    mount, path, measure, by: hasQueries ? known('by', GROUPINGS) : null, time: query.get('time') === 'atime' ? 'atime' : null,
    colour: query.get('colour') === 'kind' ? 'kind' : null, since: covering === null ? null : query.get('since'), ...Object.fromEntries(only),
  };
  const view = {
    address, only, mount, coverage, path: coverage.path, hasQueries, colour: address.colour ?? 'age', measure: measure ?? (allocated ? 'allocated' : 'apparent'),
    by: address.by ?? 'directory', time: address.time ?? 'mtime', since: address.since,
  };
  const area = el('div', { class: 'page usage' });
  const chart = covering === null ? null : el('section', { class: 'stack growth', 'aria-label': 'Growth' });
  page.append(el('h1', { class: 'unseen' }, 'Space'),
    el('div', { class: 'tools' }, crumbs(sum.page, (other) => to('space', { ...address, path: other, top: other === null ? 1 : null })), relatedPages('space', mount, path), mountChoice('space', sum.page)),
    controls(view, covering?.snapshots ?? [], hasQueries), scanWarning(sum.page.way) ?? '', coverage.warning() ?? '',
    ...only.map(([kind, value]) => el('p', { class: 'only quiet' }, `Only the files of the ${kind} `, el('bdi', {}, shown(value)), '. ',
      el('a', { href: to('space', { ...address, [kind]: null }) }, 'Show all files'))), area, chart ?? '');
  await Promise.all([isTreemap(view) ? directories(area, view, sum, where, signal) : breakdown(area, view, signal),
    covering === null ? null : growth(chart, view, covering.snapshots, signal)]);
}
