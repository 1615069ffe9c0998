// Lines over time.

import { el, svg } from './page.js';
import { clock, date } from './text.js';

const MINUTES = 10;
const WIDTH = 600;
const HEIGHT = 100;

/** The next of 1, 2, 5, 10, ... that is not below; or the next power of two. */
function ceiling(value, base) {
  if (!(value > 0)) {
    return 1;
  }
  if (base === 2) {
    return 2 ** Math.ceil(Math.log2(value));
  }
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].find((step) => step * power >= value * 0.999) * power;
}

/** @param lines of { name, of }: a name for people and that of the series; @param base 2 for bytes */
export class Chart {
  constructor(title, format, lines, base = 10) {
    this.base = base;
    this.title = title;
    this.format = format;
    this.lines = lines;
    /** Index of the step that is looked at; null for the last one. */
    this.at = null;
    this.top = el('span', { class: 'top' });
    this.when = el('span', { class: 'when' });
    this.mark = svg('line', { class: 'mark', y1: 0, y2: HEIGHT, visibility: 'hidden' });
    this.paths = lines.map((_, i) => svg('path', { class: `line line-${i + 1}` }));
    this.values = lines.map(() => el('b', {}));
    this.axis = el('div', { class: 'axis', 'aria-hidden': 'true' }, el('span', {}, `${MINUTES} min ago`), el('span', {}, 'now'));
    this.spanMillis = MINUTES * 60_000;
    this.formatTime = clock;
    this.isFitted = false;
    this.plot = el('div', {
      class: 'plot', tabindex: 0, role: 'slider', 'aria-label': title, 'aria-valuemin': 0,
      onkeydown: (event) => this.key(event), onpointermove: (event) => this.point(event),
      onpointerdown: (event) => this.point(event), onpointerleave: () => this.look(null), onblur: () => this.look(null),
    }, svg('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
      svg('path', { class: 'grid', d: `M0 0H${WIDTH}M0 ${HEIGHT / 2}H${WIDTH}M0 ${HEIGHT}H${WIDTH}` }), ...this.paths, this.mark), this.top);
    this.element = el('figure', { class: 'card chart' },
      el('figcaption', {}, el('h3', {}, title), this.when),
      el('ul', { class: 'legend' }, ...lines.map((line, i) =>
        el('li', {}, lines.length > 1 ? el('i', { class: `key key-${i + 1}` }) : null, lines.length > 1 ? `${line.name} ` : null, this.values[i]))),
      this.plot, this.axis);
  }

  /** Draws one series from its first time to its last, with a dot for each value. The scale spans only the values, so that a small growth shows. */
  updateRange(history) {
    const [first, last] = [history.at[0], history.at.at(-1)];
    this.spanMillis = Math.max(1, last - first);
    this.formatTime = date;
    this.axis.replaceChildren(el('span', {}, first === last ? '' : date(first)), el('span', {}, date(last)));
    this.isFitted = true;
    this.update(history, last);
    this.paths[0].after(svg('path', { class: 'line line-1 dots', d: this.paths[0].getAttribute('d').replace(/[ML]([\d.]+ [\d.]+)(h0)?/g, 'M$1h0') }));
  }

  /** @param history of the answer @param now in milliseconds of the server's clock */
  update(history, now) {
    this.history = history;
    this.now = now;
    const all = this.lines.map((line) => history.series[line.of] ?? history.at.map(() => null));
    this.data = all;
    const known = all.flat().filter((value) => value !== null);
    const isFitted = this.isFitted && Math.min(...known) < Math.max(...known);
    const [lowest, highest] = isFitted ? [Math.min(...known), Math.max(...known)] : [0, ceiling(Math.max(0, ...known), this.base)];
    this.top.textContent = isFitted ? `Scale: ${this.format(lowest)} to ${this.format(highest)}` : this.format(highest);
    all.forEach((values, i) => {
      let path = '';
      let pen = false;
      values.forEach((value, step) => {
        if (value !== null) {
          // A line of no length is a dot, for a step between two without a value.
          path += `${pen ? 'L' : 'M'}${this.x(step).toFixed(1)} ${(HEIGHT - (value - lowest) / (highest - lowest) * HEIGHT).toFixed(1)}${pen ? '' : 'h0'}`;
        }
        pen = value !== null;
      });
      this.paths[i].setAttribute('d', path);
    });
    this.plot.setAttribute('aria-valuemax', Math.max(0, history.at.length - 1));
    this.show();
  }

  /** Calls `choose` with the index of the step that the user clicks, or on which the user presses Enter. */
  onChoose(choose) {
    const chosen = () => choose(this.at ?? this.history.at.length - 1);
    this.plot.classList.add('linked');
    this.plot.addEventListener('click', chosen);
    this.plot.addEventListener('keydown', (event) => event.key === 'Enter' && chosen());
  }

  x(step) {
    return WIDTH * (1 - (this.now - this.history.at[step]) / this.spanMillis);
  }

  look(step) {
    this.at = step;
    this.show();
  }

  point(event) {
    const box = this.plot.getBoundingClientRect();
    const x = (event.clientX - box.left) / box.width * WIDTH;
    let nearest = null;
    this.history?.at.forEach((_, step) => {
      if (nearest === null || Math.abs(this.x(step) - x) < Math.abs(this.x(nearest) - x)) {
        nearest = step;
      }
    });
    this.look(nearest);
  }

  key(event) {
    const last = (this.history?.at.length ?? 0) - 1;
    const at = this.at ?? last;
    const next = { ArrowLeft: at - 1, ArrowDown: at - 1, ArrowRight: at + 1, ArrowUp: at + 1, Home: 0, End: last }[event.key];
    if (next !== undefined && last >= 0) {
      event.preventDefault();
      this.look(Math.min(last, Math.max(0, next)));
    }
  }

  show() {
    if (!this.history) {
      return;
    }
    const last = this.history.at.length - 1;
    const at = Math.min(this.at ?? last, last);
    const texts = this.data.map((values) => at < 0 || values[at] === null ? '–' : this.format(values[at]));
    texts.forEach((text, i) => {
      this.values[i].textContent = text;
    });
    const when = at < 0 ? '' : this.formatTime(this.history.at[at]);
    this.when.textContent = this.at === null ? '' : when;
    if (this.at !== null && at >= 0) {
      this.mark.setAttribute('x1', this.x(at));
      this.mark.setAttribute('x2', this.x(at));
    }
    this.mark.setAttribute('visibility', this.at === null ? 'hidden' : 'visible');
    this.plot.setAttribute('aria-valuenow', Math.max(0, at));
    this.plot.setAttribute('aria-valuetext', at < 0 ? 'no data yet' : `${when}: ${this.lines.map((line, i) =>
      this.lines.length > 1 ? `${line.name} ${texts[i]}` : texts[i]).join(', ')}`);
  }
}
