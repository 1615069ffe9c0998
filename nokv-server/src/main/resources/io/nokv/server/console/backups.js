// The backup schedule, and the holds of backups.

import { listCard, name } from './controls.js';
import { facts } from './details.js';
import { ask, el, notice } from './page.js';
import { bytes, count, date, shown, time } from './text.js';

function attempt(last) {
  if (last === null) {
    return ['This server has taken no backup since it started. In a cluster, the leader takes them.'];
  }
  const when = date(Number(last.ended_millis));
  return last.error === null
    ? [el('span', { class: 'badge created' }, 'succeeded'), ` ${when}: `, name(last.backup), `, ${bytes(Number(last.bytes))} (${bytes(Number(last.new_bytes))} new)`]
    : [el('span', { class: 'badge removed' }, 'failed'), ` ${when}`];
}

function schedule({ schedule: state, now_millis: now }) {
  if (state === null) {
    return [el('p', {}, 'This server has no backup schedule. To start one, set ', el('code', {}, 'backup.destination'), '.')];
  }
  const last = state.last_attempt;
  const good = Number(state.last_good_millis);
  const age = Math.max(0, Number(now) - good);
  const interval = Number(state.interval_millis);
  return [last?.error ? notice('problem', `The last backup failed: ${shown(last.error)}`) : null,
    good !== 0 && age > 2 * interval ? notice('warning', 'The last good backup is more than two intervals old.') : null,
    ...(last?.warnings ?? []).map((warning) => notice('warning', shown(warning))),
    el('section', { class: 'card schedule', 'aria-label': 'Schedule' }, el('h2', {}, 'Schedule'), facts(['Destination', name(state.destination)],
      ['Interval', `Every ${time(interval / 1000)}, keeping ${count(state.keep, 'backup', 'backups')}`],
      ['Last good backup', good === 0 ? 'None' : `${date(good)} (${time(Math.floor(age / 1000))} ago)`], ['Last attempt', ...attempt(last)],
      ['Failures', `${state.failures} since this server started`]))].filter((part) => part !== null);
}

export async function backups(page, _, signal) {
  const answer = await ask('backups', {}, { signal });
  page.append(el('h1', {}, 'Backups'), ...schedule(answer),
    listCard('Holds', 'There are no holds.', [['Backup'], ['Destination', 'long'], ['Started'], ['Hold expires'], ['Hold ID']], answer.holds.map((hold) => [
      hold.backup === '' ? el('span', { class: 'badge past' }, 'unfinished') : name(hold.backup), name(hold.destination), date(Number(hold.created_millis)),
      date(Number(hold.expires_millis)), el('code', { class: 'copy' }, name(hold.id))]),
    el('p', { class: 'quiet' }, 'A hold keeps the blobs of a backup from being released. A backup that includes all its blobs needs no hold.')));
}
