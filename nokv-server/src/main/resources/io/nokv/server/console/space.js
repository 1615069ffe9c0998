// Who fills the space: directories with everything below, as areas and as a table.

import { crumbs, mountChoice } from './controls.js';
import { ask, el, to } from './page.js';
import { bytes, count, percent, shown } from './text.js';
import { squarify } from './treemap.js';

const MOST_TILES = 80;
const MOST_ROWS = 200;
const MOST_FILES = 50;
const MEASURES = { size: ['Size', 'bytes', bytes], files: ['Files', 'files', (value) => count(value, 'file', 'files')] };

/** Adds the pages of an answer up. */
class Sum {
  parts = [];
  own = null;
  /** The largest files of the directory itself. */
  files = [];
  rest = { parts: 0, files: 0, directories: 0, bytes: 0 };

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
  items(key) {
    const { mount, path } = this.page;
    const items = this.parts.map((part) => ({
      ...part, kind: 'directory',
      href: to('space', { mount, path: path === null ? part.name : `${path === '/' ? '' : path}/${part.name}` }),
    }));
    if (this.own && this.own.files > 0) {
      const size = this.own.bytes >= 0 ? this.own.bytes : Math.max(0, this.own.total - this.total('bytes'));
      const named = key === 'bytes' ? this.files.slice(0, this.own.files) : [];
      items.push(...named.map((file) => ({ ...file, kind: 'file', files: 1, directories: 0 })));
      if (this.own.files > named.length) {
        items.push({
          kind: 'own', name: named.length > 0 ? 'Other files in this directory' : 'Files in this directory', files: this.own.files - named.length,
          directories: 0, bytes: Math.max(0, size - named.reduce((all, file) => all + file.bytes, 0)),
        });
      }
    }
    if (this.rest.parts > 0) {
      items.push({ kind: 'rest', name: count(this.rest.parts, 'smaller directory', 'smaller directories'), ...this.rest });
    }
    return items.sort((a, b) => b[key] - a[key]);
  }
}

function label(item) {
  return item.kind === 'directory' || item.kind === 'file' ? shown(item.name) : item.name;
}

/** The largest ones; what is too small to be seen together. */
function tiles(items, key) {
  const some = items.filter((item) => item[key] > 0);
  const total = some.reduce((sum, item) => sum + item[key], 0);
  const large = some.filter((item, i) => i < MOST_TILES && item[key] > total / 2000);
  const small = some.slice(large.length);
  if (small.length === 1) {
    large.push(small[0]);
  } else if (small.length > 1) {
    large.push({
      kind: 'rest', name: `${count(small.length)} more`, [key]: small.reduce((sum, item) => sum + item[key], 0),
    });
    large.sort((a, b) => b[key] - a[key]);
  }
  return { shown: large, total };
}

function tile(item, place, box, share, amount) {
  const element = el(item.href ? 'a' : 'div', {
    class: `tile ${item.kind} ${share > 0.2 ? 'large' : share > 0.05 ? 'middle' : ''}`, href: item.href,
    title: `${label(item)}: ${amount}, ${percent(share)}`,
  });
  const style = element.style;
  style.left = `${place.x / box.width * 100}%`;
  style.top = `${place.y / box.height * 100}%`;
  style.width = `${place.w / box.width * 100}%`;
  style.height = `${place.h / box.height * 100}%`;
  // What has no room is still read aloud.
  const isNamed = place.w > 44 && place.h > 26;
  element.classList.toggle('tiny', !isNamed);
  element.append(el('b', { class: isNamed ? null : 'unseen' }, el('bdi', {}, label(item))), ' ',
    el('span', { class: place.w > 68 && place.h > 46 ? null : 'unseen' }, amount));
  return element;
}

function rows(items, key, total) {
  return items.slice(0, MOST_ROWS).map((item) => {
    const share = el('i', {});
    share.style.width = `${total > 0 ? item[key] / total * 100 : 0}%`;
    const name = el('bdi', {}, label(item));
    return el('tr', { class: item.kind }, el('th', { scope: 'row' }, item.href ? el('a', { href: item.href }, name) : name),
      el('td', {}, item.bytes < 0 ? 'too large to sum' : bytes(item.bytes)),
      el('td', { class: 'share', 'aria-hidden': 'true' }, share),
      el('td', {}, count(item.files)), el('td', { class: 'wide' }, count(item.directories)));
  });
}

function choice(measure, change) {
  return el('fieldset', { class: 'choice' }, el('legend', { class: 'unseen' }, 'Size the areas by'),
    ...Object.entries(MEASURES).map(([value, [name]]) => el('label', {},
      el('input', { type: 'radio', name: 'measure', value, checked: value === measure, onchange: () => change(value) }), el('span', {}, name))));
}

let measure = 'size';

export async function space(page, query, signal) {
  const sum = new Sum();
  const where = { mount: query.get('mount'), path: query.get('path') };
  sum.add(await ask('space', where, { signal }));
  if (sum.page.mount === null) {
    page.append(el('h1', {}, 'Space'), el('p', {}, 'You have no access to any mount.'));
    return;
  }
  const map = el('div', { class: 'treemap' });
  const body = el('tbody', {});
  const amount = el('p', { class: 'big', role: 'status' });
  const more = el('p', { class: 'quiet' });
  const draw = () => {
    const [, key, show] = MEASURES[measure];
    const items = sum.items(key);
    const chosen = tiles(items, key);
    const box = { width: map.clientWidth || 1, height: map.clientHeight || 1 };
    const places = squarify(chosen.shown.map((item) => item[key]), box.width, box.height);
    const focused = map.contains(document.activeElement) ? document.activeElement.getAttribute('href') : null;
    map.replaceChildren(...chosen.shown.map((item, i) => tile(item, places[i], box, item[key] / chosen.total, show(item[key]))));
    if (chosen.shown.length === 0) {
      map.append(el('p', { class: 'quiet' }, items.length === 0 ? 'This directory is empty.' : 'All files in this directory are empty.'));
    }
    [...map.querySelectorAll('a')].find((a) => focused !== null && a.getAttribute('href') === focused)?.focus();
    if (!body.contains(document.activeElement)) {
      body.replaceChildren(...rows(items, key, chosen.total));
    }
    more.textContent = items.length > MOST_ROWS ? `The table shows the largest ${MOST_ROWS} of ${count(items.length)} entries.` : '';
    const files = items.reduce((all, item) => all + item.files, 0);
    amount.replaceChildren(bytes(items.reduce((all, item) => all + Math.max(0, item.bytes), 0)),
      el('small', {}, ` in ${count(files, 'file', 'files')}${sum.page.next === null ? '' : ' so far'}`));
  };
  page.append(el('h1', { class: 'unseen' }, 'Space'),
    el('div', { class: 'tools' }, crumbs(sum.page, (path) => to('space', { mount: sum.page.mount, path })),
      el('a', { href: to('files', { mount: sum.page.mount, path: sum.page.path }) }, 'Open in Files'), mountChoice('space', sum.page),
      choice(measure, (value) => { measure = value; draw(); })),
    amount, map, el('div', { class: 'card' }, el('table', { class: 'parts' },
      el('thead', {}, el('tr', {}, el('th', { scope: 'col' }, 'Name'), el('th', { scope: 'col' }, 'Size'), el('td', { class: 'share' }),
        el('th', { scope: 'col' }, 'Files'), el('th', { scope: 'col', class: 'wide' }, 'Directories'))), body), more));
  const resized = new ResizeObserver(draw);
  resized.observe(map);
  signal.addEventListener('abort', () => resized.disconnect());
  while (sum.page.next !== null) {
    sum.add(await ask('space', { ...where, next: sum.page.next }, { signal }));
    draw();
  }
  let next = sum.own?.files > 0 ? '' : null;
  while (next !== null) {
    const { mount, path } = sum.page;
    const part = await ask('files', { mount, path, next: next === '' ? null : next }, { signal });
    sum.addFiles(part.files);
    next = part.next;
    draw();
  }
}
