// The treemap of the Space page: nested tiles, coloured by the age or the kind of their files.

import { el, to } from './page.js';
import { count, percent, shown } from './text.js';
import { squarify } from './treemap.js';
import { AGE_NAMES } from './usage.js';

const MAX_TOP_TILES = 80;
const TITLE_HEIGHT = 17;
/** The names of the groups, in the order in which the server numbers them. */
const GROUPS = { age: AGE_NAMES.slice(0, -1), kind: ['Programs', 'Code', 'Documents', 'Data', 'Models', 'Media', 'Archives', 'Other'] };

export function label(item) {
  return item.kind === 'directory' || item.kind === 'file' ? shown(item.name) : item.name;
}

/** Returns the largest items, and one more for all that are too small to be seen. */
export function topTiles(items, key) {
  const some = items.filter((item) => item[key] > 0 && !item.unknown);
  const total = some.reduce((sum, item) => sum + item[key], 0);
  const large = some.filter((item, i) => i < MAX_TOP_TILES && item[key] > total / 2000);
  const small = some.slice(large.length);
  if (small.length === 1) {
    large.push(small[0]);
  } else if (small.length > 1) {
    large.push({ kind: 'rest', name: `${count(small.length)} more`, [key]: small.reduce((sum, item) => sum + item[key], 0) });
    large.sort((a, b) => b[key] - a[key]);
  }
  return { shown: large, total };
}

export function legend(colour, groups, format) {
  return GROUPS[colour].map((name, i) => (groups[i] > 0 ? el('li', {}, el('i', { class: `key ${colour}-${i}` }), `${name} `, el('b', {}, format(groups[i]))) : ''));
}

/** One drawing of the treemap. All its tiles are siblings, because links cannot be nested. */
export class Tiles {
  elements = [];

  /** @param survey the nested tiles from the server, or null if there are none */
  constructor(box, { mount, path, address, colour }, survey, format) {
    Object.assign(this, { box, mount, path, address, colour, survey, format });
  }

  #put(element, { x, y, w, h }) {
    const { width, height } = this.box;
    Object.assign(element.style, { left: `${x / width * 100}%`, top: `${y / height * 100}%`, width: `${w / width * 100}%`, height: `${h / height * 100}%` });
    this.elements.push(element);
  }

  #paint(group) {
    return group >= 0 ? `${this.colour}-${group}` : '';
  }

  /** Adds the tiles of the first level, which have the figures of the table. */
  addTop({ shown: items, total }, key) {
    const nodes = new Map(this.survey?.children.map((node) => [node.name, node]));
    squarify(items.map((item) => item[key]), this.box.width, this.box.height).forEach((place, i) => {
      const item = items[i];
      const node = item.kind === 'directory' || item.kind === 'file' ? nodes.get(item.name) : undefined;
      const isOpen = node?.children.length > 0 && place.w > 44 && place.h > 3 * TITLE_HEIGHT;
      const amount = `${this.format(item[key])}${item.isIncomplete ? ', incomplete' : ''}`;
      // A name without room is still read aloud.
      const isNamed = place.w > 44 && place.h > 26;
      this.#put(el(item.href ? 'a' : 'div', {
        class: `tile ${item.kind} ${isOpen ? 'heading' : this.#paint(node?.group ?? (item.name === '.trash' ? -1 : this.survey?.rest_group))} ${isNamed ? '' : 'tiny'}`,
        href: item.href, title: `${label(item)}: ${amount}, ${percent(item[key] / total)}`,
      }, el('b', { class: isNamed ? null : 'unseen' }, el('bdi', {}, label(item))), ' ', el('span', { class: place.w > 68 && place.h > 46 ? null : 'unseen' }, amount)),
      isOpen ? { ...place, h: TITLE_HEIGHT + 5 } : place);
      if (isOpen) {
        this.#addChildren(node, this.path === null ? item.name : `${this.path === '/' ? '' : this.path}/${item.name}`,
          { x: place.x + 2, y: place.y + TITLE_HEIGHT + 5, w: place.w - 4, h: place.h - TITLE_HEIGHT - 7 });
      }
    });
    return this.elements;
  }

  /** Adds the tiles inside a directory. The keyboard and a screen reader reach the same entries through the table. */
  #addChildren(node, path, area) {
    const rest = node.value - node.children.reduce((sum, child) => sum + child.value, 0);
    const parts = [...node.children, ...(rest > 0 ? [{ name: null, directory: true, value: rest, group: node.rest_group, children: [] }] : [])].sort((a, b) => b.value - a.value);
    squarify(parts.map((part) => part.value), area.w, area.h).forEach((inner, i) => {
      const part = parts[i];
      const place = { ...inner, x: area.x + inner.x, y: area.y + inner.y };
      const own = part.name === null ? path : `${path}/${part.name}`;
      const isOpen = part.children.length > 0 && place.w > 14 && place.h > 14;
      const hasTitle = place.w > 52 && place.h > (isOpen ? 3 : 1) * TITLE_HEIGHT;
      if (!isOpen || hasTitle) {
        this.#put(el('a', {
          class: `cell ${isOpen ? 'heading' : this.#paint(part.group)}`, tabindex: -1, 'aria-hidden': 'true',
          href: part.directory ? to('space', { ...this.address, path: own }) : to('files', { mount: this.mount, path: own }),
          title: `${part.name === null ? 'Smaller entries of ' : ''}${shown(own)}: ${this.format(part.value)}${part.group >= 0 ? `, ${GROUPS[this.colour][part.group]}` : ''}`,
        }, hasTitle && part.name !== null ? el('bdi', {}, shown(part.name)) : null), place);
      }
      if (isOpen) {
        this.#addChildren(part, own, hasTitle ? { x: place.x + 2, y: place.y + TITLE_HEIGHT, w: place.w - 4, h: place.h - TITLE_HEIGHT - 2 } : place);
      }
    });
  }
}
