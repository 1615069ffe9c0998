// The growth of a directory over the snapshots of a schedule.

import { linked } from './breakdown.js';
import { Chart } from './chart.js';
import { grid, name, offeredSql } from './controls.js';
import { el, notice, to, visitor } from './page.js';
import { read } from './query.js';
import { filesLink } from './search.js';
import { scheduledAt } from './snapshots.js';
import { count, date } from './text.js';
import { growthQuery, MEASURES, signed } from './usage.js';

/** Fills `area` with the chart. `snapshots` are those that contain the directory. */
export async function growth(area, view, snapshots, signal) {
  const scheduled = snapshots.filter((one) => !Number.isNaN(scheduledAt(one.label)));
  const title = el('h2', {}, 'Growth');
  if (scheduled.length === 0 && visitor.contents.versions === false) {
    return;
  }
  if (scheduled.length === 0) {
    area.replaceChildren(title, el('p', { class: 'quiet' }, 'The growth is drawn over scheduled snapshots, and none contains this directory. The ',
      el('a', { href: to('versions', { mount: view.mount, path: view.path }) }, 'Versions page'), ' shows its schedule.'));
    return;
  }
  const { column, heading, format } = MEASURES[view.measure];
  const query = growthQuery(view, scheduled);
  let parts;
  try {
    const [rows] = await read(view.mount, signal, query);
    const points = rows.map((row) => ({ at: scheduledAt(row.label), label: row.label, version: row.read_version, value: row[column] === null ? null : Number(row[column]) }))
      .filter((point) => !Number.isNaN(point.at)).sort((a, b) => a.at - b.at);
    const known = points.filter((point) => point.value !== null);
    if (known.length === 0) {
      area.replaceChildren(title, el('p', { class: 'quiet' }, 'The scheduled snapshots have no allocated bytes.'), offeredSql(view.mount, query));
      return;
    }
    const total = known.length < 2 ? '' : `: ${signed(known.at(-1).value - known[0].value, format)} since the first`;
    const chart = new Chart(`${count(points.length, 'scheduled snapshot', 'scheduled snapshots')}${total}`, format, [{ name: heading, of: 'value' }], view.measure === 'files' ? 10 : 2);
    chart.updateRange({ at: points.map((point) => point.at), series: { value: points.map((point) => point.value) } });
    const filesAt = (point) => filesLink({ mount: view.mount, path: view.path, at: point.version });
    chart.onChoose((step) => { location.hash = filesAt(points[step]); });
    const change = (point, i) => (i === 0 || point.value === null || points[i - 1].value === null ? '' : signed(point.value - points[i - 1].value, format));
    parts = [chart.element, el('details', {}, el('summary', {}, 'Values'), grid('Scheduled snapshots', [['Snapshot'], ['Taken'], [heading, 'number'], ['Change', 'number']],
      points.map((point, i) => [el('a', { href: to('space', { ...view.address, since: point.version }), title: 'Compare with this snapshot' }, name(point.label)),
        date(point.at), point.value === null ? 'unknown' : linked(filesAt(point), format(point.value)), change(point, i)]).reverse()))];
  } catch (error) {
    parts = [notice('problem', name(error.message))];
  }
  area.replaceChildren(title, ...parts, offeredSql(view.mount, query));
}
