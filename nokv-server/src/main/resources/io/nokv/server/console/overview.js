// How the server is, now and in the last minutes.

import { Chart } from './chart.js';
import { el, follow, meter, notice, table, to, visitor } from './page.js';
import { bytes, count, percent, rate, shown, time } from './text.js';

const AGAIN_MILLIS = 5000;

const charts = () => [
  new Chart('Requests', rate, [{ name: 'SQL', of: 'statements_per_second' }, { name: 'gRPC', of: 'calls_per_second' }]),
  new Chart('Latency, p99', time, [{ name: 'SQL', of: 'statement_p99_seconds' }, { name: 'gRPC', of: 'call_p99_seconds' }]),
  new Chart('Latency, p50', time, [{ name: 'SQL', of: 'statement_p50_seconds' }, { name: 'gRPC', of: 'call_p50_seconds' }]),
  new Chart('Errors', rate, [{ name: 'requests', of: 'failures_per_second' }]),
  new Chart('Written to disk', (value) => `${bytes(value)}/s`, [{ name: 'bytes', of: 'written_bytes_per_second' }], 2),
  new Chart('Log sync', time, [{ name: 'mean', of: 'sync_seconds' }]),
  new Chart('CPU', percent, [{ name: 'of the machine', of: 'cpu' }]),
  new Chart('Heap', bytes, [{ name: 'used', of: 'heap_bytes' }], 2),
];

function health(answer) {
  const up = time((answer.now_millis - answer.started_millis) / 1000);
  return el('div', { class: `health ${answer.problem ? 'bad' : 'good'}` },
    el('i', { class: 'dot', 'aria-hidden': 'true' }),
    el('p', {}, el('strong', {}, answer.problem ? `Not ready: ${answer.problem}` : 'Ready'),
      el('span', {}, `up ${up} · version ${answer.version} · Java ${answer.java}`)));
}

function findings(answer) {
  return (answer.findings ?? []).map((f) =>
    notice(f.severity, shown(f.message), f.advice ? el('p', {}, shown(f.advice)) : null,
      visitor.mayAct && ['sources', 'consumers'].includes(f.check) ? el('p', {}, el('a', { href: to('pipelines') }, 'Open Pipelines')) : null));
}

function disk({ free, size, tables, log, values }) {
  const own = tables + log + values;
  const others = Math.max(0, size - free - own);
  return el('section', { class: 'card', 'aria-labelledby': 'disk' }, el('h2', { id: 'disk' }, 'Disk'),
    size > 0 ? el('p', { class: 'big' }, bytes(free), el('small', {}, ` free of ${bytes(size)}`)) : null,
    size > 0 ? meter([['own', own], ['others', others]], size) : null,
    el('ul', { class: 'legend' },
      el('li', {}, el('i', { class: 'key key-own' }), 'This database ', el('b', {}, bytes(own))),
      size > 0 ? el('li', {}, el('i', { class: 'key key-others' }), 'Other data ', el('b', {}, bytes(others))) : null),
    el('p', { class: 'quiet' }, `Tables ${bytes(tables)}, log ${bytes(log)}, value files ${bytes(values)}`));
}

function limit(used, most, show) {
  return most > 0 ? el('span', { class: used > most * 0.9 ? 'tight' : null }, ` of ${show(most)} (${percent(used / most)})`) : null;
}

function mounts(list) {
  if (list === null) {
    return null;
  }
  const rows = list.map(({ name, retired, quota }) => [
    el('span', {}, el('a', { href: to('space', { mount: name }) }, el('bdi', {}, shown(name))), retired ? ' (retired)' : null),
    quota ? el('span', {}, bytes(quota.used_bytes), limit(quota.used_bytes, quota.limit_bytes, bytes)) : 'partial access',
    quota ? el('span', {}, count(quota.used_inodes), limit(quota.used_inodes, quota.limit_inodes, count)) : '']);
  return el('section', { class: 'card', 'aria-labelledby': 'mounts' }, el('h2', { id: 'mounts' }, 'Mounts'),
    list.length === 0 ? el('p', { class: 'quiet' }, 'You have no access to any mount.') : table(['Name', 'Total size', 'Inodes'], rows));
}

/** @param page where to draw; @param signal ends the updates */
export async function overview(page, _, signal) {
  const top = el('div', { class: 'stack' });
  const capacity = el('div', { class: 'pair' });
  const all = charts();
  const draw = (answer) => {
    top.replaceChildren(health(answer), ...findings(answer));
    all.forEach((chart) => chart.update(answer.history, answer.now_millis));
    if (!capacity.contains(document.activeElement)) {
      capacity.replaceChildren(...[disk(answer.disk), mounts(answer.mounts)].filter((part) => part !== null));
    }
  };
  await follow('overview', AGAIN_MILLIS, signal, draw, (error) => {
    if (error) {
      top.replaceChildren(notice('problem', error.message));
    }
  });
  page.append(el('h1', { class: 'unseen' }, 'Overview'), top,
    el('section', { 'aria-labelledby': 'minutes' }, el('h2', { id: 'minutes' }, 'Last ten minutes'),
      el('div', { class: 'charts' }, ...all.map((chart) => chart.element))), capacity);
}
