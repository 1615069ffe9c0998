// The sources that a mount follows, and the consumers of its journal.

import { incomplete, listCard, mountChoice, name } from './controls.js';
import { ask, el, to } from './page.js';
import { millis, read } from './query.js';
import { bytes, count, date, time } from './text.js';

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
    follower === null ? null : quiet(name(follower)), ...open.map(({ message }) => quiet(name(message))),
    atime?.startsWith('f') ? quiet('The file system does not maintain access times.') : null);
}

function consumerState({ state, set_aside: setAside, last_error: error }) {
  return el('div', {}, badge(state === 'ACTIVE' ? 'created' : 'removed', state.toLowerCase().replace('_', ' ')),
    Number(setAside) > 0 ? quiet(`${count(Number(setAside), 'change', 'changes')} set aside`) : null, error === null ? null : quiet(name(error)));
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

export async function pipelines(page, query, signal) {
  const mounts = await ask('mounts', { mount: query.get('mount') }, { signal });
  const { mount } = mounts;
  const [sources, consumers, [journal]] = await read(mount, signal,
    'SELECT path, address, events, follower, lag_ms, compared_at, problems, last_event_at, rejected_events, repaired_entries, maintains_atime'
    + ' FROM sources ORDER BY path',
    'SELECT name, PATH_OF(mount, directory) AS path, follow_path, audit, lag_ms, state, set_aside, last_error FROM consumers ORDER BY name',
    'SELECT retention_ms, max_bytes, used_bytes, stored_changes FROM journals');
  const directory = (path) => (path === null ? '(deleted directory)' : el('a', { href: to('files', { mount, path }) }, name(path)));
  const followed = ({ path, follow_path: below }) => (path === null || below === null ? path : below.startsWith('/') ? below : `${path}/${below}`);
  page.append(el('div', { class: 'tools' }, el('h1', { class: 'grow' }, 'Pipelines'), mountChoice('pipelines', mounts)),
    listCard('Sources', 'No directory follows a bucket or a file tree.',
      [['Directory', 'long'], ['Source', 'long'], ['Events'], ['State', 'long'], ['Last comparison'], ['Lag', 'number']], sources.map((one) => [
        directory(one.path), name(one.address), sourceEvents(one), sourceState(one), comparison(one), lag(one.lag_ms)]),
      incomplete(sources)),
    listCard('Consumers', 'There are no consumers.', [['Name'], ['Directory', 'long'], ['Receives'], ['State', 'long'], ['Lag', 'number']], consumers.map((one) => [
      name(one.name), directory(followed(one)), one.audit.startsWith('t') ? 'Files and audit' : 'Files',
      consumerState(one), lag(one.lag_ms)]), journalSummary(journal), incomplete(consumers)));
}
