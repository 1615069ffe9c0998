// The sources that a mount follows, and the consumers of its journal.

import { incomplete, listCard, mountChoice, name } from './controls.js';
import { action, actions } from './dialog.js';
import { ask, el, to } from './page.js';
import { integer, literal, millis, read, write } from './query.js';
import { bytes, count, date, time } from './text.js';

const MAX_SET_ASIDE = 200;
const REMEDIES = {
  DIRECTORY_GONE: 'Its directory is deleted or in the trash.',
  EXPIRED: 'The journal has deleted a change that it had not finished. Create it again.',
};

function badge(kind, text) {
  return el('span', { class: `badge ${kind}` }, text);
}

function lag(value) {
  return value === null ? 'unknown' : time(Number(value) / 1000);
}

function quiet(text) {
  return el('p', { class: 'quiet' }, text);
}

function sourceState({ follower, problems, maintains_atime: atime }) {
  const open = JSON.parse(problems);
  return el('div', {}, follower === null ? badge('past', 'no follower') : open.length === 0 ? badge('created', 'following') : null,
    open.length === 0 ? null : badge('removed', count(open.length, 'problem', 'problems')),
    follower === null ? null : quiet(name(follower)),
    atime?.startsWith('f') ? quiet('The file system does not maintain access times.') : null);
}

function consumerState({ state, set_aside: setAside, attempts, last_error: error }) {
  return el('div', {}, badge(state === 'ACTIVE' ? 'created' : 'removed', state.toLowerCase().replace('_', ' ')),
    Number(setAside) > 0 ? quiet(`${count(Number(setAside), 'change', 'changes')} set aside`) : null,
    error === null ? null : quiet(name(`${count(Number(attempts), 'attempt', 'attempts')} failed: ${error}`)), REMEDIES[state] ? quiet(REMEDIES[state]) : null);
}

function sourceEvents({ events, last_event_at: last, rejected_events: rejected }) {
  return el('div', {}, name(events), last === null ? null : quiet(`Last: ${date(millis(last))}`),
    Number(rejected) > 0 ? quiet(`${count(Number(rejected))} rejected`) : null);
}

function comparison({ compared_at: start, repaired_entries: repaired }) {
  return el('div', {}, start === null ? 'none' : date(millis(start)), repaired === null ? null : quiet(`${count(Number(repaired), 'entry', 'entries')} repaired`));
}

function journalSummary(journal) {
  return journal === undefined ? null : el('p', { class: 'quiet' },
    `The journal has ${count(Number(journal.stored_changes), 'change', 'changes')}, uses ${bytes(Number(journal.used_bytes))} of`
    + ` ${bytes(Number(journal.max_bytes))}, and keeps a change for up to ${time(Number(journal.retention_ms) / 1000)}.`);
}

function problemsCard(sources) {
  const rows = sources.flatMap((source) => JSON.parse(source.problems).map((problem) => [
    name(problem.path), name(problem.message), problem.since === null ? 'unknown' : date(Date.parse(problem.since)),
    problem.fails_waits ? badge('removed', 'retrying') : badge('past', 'skipped')]));
  return rows.length === 0 ? '' : listCard('Problems of sources', '', [['Path', 'long'], ['Problem', 'long'], ['Since'], ['State']], rows,
    quiet('The index may be out of date at these paths. A problem closes by itself when its cause is gone.'));
}

/** Returns the button that requeues one change of a consumer, or all of them if `change` is null. */
function requeue(mount, consumer, change) {
  return action(change === null ? 'Requeue all' : 'Requeue', change?.path ?? consumer, () => ({
    title: change === null ? 'Requeue all changes' : 'Requeue a change',
    text: ['The workers of ', el('b', {}, name(consumer)), ' receive ', ...(change === null ? ['all changes that are set aside'] : ['the change of ', el('b', {}, name(change.path ?? change.id))]),
      ' again, before all others. Fix the cause of the failure first.'],
    confirm: 'Requeue',
    act: async () => {
      await write(mount, `UPDATE nokv.set_aside_changes SET state = 'REQUEUED' WHERE consumer = ${literal(consumer)} AND state = 'SET_ASIDE'`
        + `${change === null ? '' : ` AND id = ${integer(change.id)}`}`);
      return `Requeued ${change === null ? 'the changes' : 'the change'} for ${consumer}.`;
    },
  }));
}

function discard(mount, change) {
  return action('Discard', change.path ?? change.id, () => ({
    title: 'Discard a change',
    text: ['No worker of ', el('b', {}, name(change.consumer)), ' will receive the change of ', el('b', {}, name(change.path ?? change.id)), '. The file stays. This cannot be undone.'],
    confirm: 'Discard',
    isDestructive: true,
    act: async () => {
      await write(mount, `DELETE FROM nokv.set_aside_changes WHERE consumer = ${literal(change.consumer)} AND id = ${integer(change.id)}`);
      return `Discarded the change for ${change.consumer}.`;
    },
  }));
}

function setAsideCard(mount, changes, usable) {
  return listCard('Changes set aside', 'No consumer has set a change aside.', [['Change', 'long'], ['Consumer'], ['Last error', 'long'], ['Set aside'], ['Actions', 'number']],
    changes.slice(0, MAX_SET_ASIDE).map((one) => [
      el('div', {}, name(one.path ?? '(no path)'), quiet(one.operation.toLowerCase().replace('_', ' '))), name(one.consumer),
      el('div', {}, name(one.last_error), quiet(count(Number(one.attempts), 'attempt', 'attempts'))),
      one.state === 'REQUEUED' ? badge('created', 'requeued') : date(millis(one.set_aside_at)),
      usable.includes(one.consumer) ? actions(one.state === 'REQUEUED' ? null : requeue(mount, one.consumer, one), discard(mount, one)) : null]),
    changes.length > MAX_SET_ASIDE ? quiet(`Only the first ${MAX_SET_ASIDE} are shown. The table set_aside_changes has all of them.`) : null);
}

export async function pipelines(page, query, signal) {
  const mounts = await ask('consumers', { mount: query.get('mount') }, { signal });
  const { mount, usable } = mounts;
  const [sources, consumers, [journal], setAside] = await read(mount, signal,
    'SELECT path, address, events, follower, lag_ms, compared_at, problems, last_event_at, rejected_events, repaired_entries, maintains_atime'
    + ' FROM nokv.sources ORDER BY path',
    'SELECT name, PATH_OF(mount, directory) AS path, follow_path, audit, lag_ms, state, set_aside, attempts, last_error FROM nokv.consumers ORDER BY name',
    'SELECT retention_ms, max_bytes, used_bytes, stored_changes FROM nokv.journals',
    `SELECT consumer, id, state, attempts, last_error, set_aside_at, operation, path FROM nokv.set_aside_changes ORDER BY consumer, id LIMIT ${MAX_SET_ASIDE + 1}`);
  const directory = (path) => (path === null ? '(deleted directory)' : el('a', { href: to('files', { mount, path }) }, name(path)));
  const followed = ({ path, follow_path: below }) => (path === null || below === null ? path : below.startsWith('/') ? below : `${path}/${below}`);
  page.append(el('div', { class: 'tools' }, el('h1', { class: 'grow' }, 'Pipelines'), mountChoice('pipelines', mounts)),
    listCard('Sources', 'No directory follows a bucket or a file tree.',
      [['Directory', 'long'], ['Source', 'long'], ['Events'], ['State', 'long'], ['Last comparison'], ['Lag', 'number']], sources.map((one) => [
        directory(one.path), name(one.address), sourceEvents(one), sourceState(one), comparison(one), lag(one.lag_ms)]),
      incomplete(sources)),
    problemsCard(sources),
    listCard('Consumers', 'There are no consumers.', [['Name'], ['Directory', 'long'], ['Receives'], ['State', 'long'], ['Lag', 'number'], ['Actions', 'number']], consumers.map((one) => [
      name(one.name), directory(followed(one)), one.audit.startsWith('t') ? 'Files and audit' : 'Files',
      consumerState(one), lag(one.lag_ms), Number(one.set_aside) > 0 && usable.includes(one.name) ? actions(requeue(mount, one.name, null)) : null]),
    journalSummary(journal), incomplete(consumers)),
    consumers.length === 0 ? '' : setAsideCard(mount, setAside, usable));
}
