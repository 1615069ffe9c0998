// The sessions of clients, with their locks and open files.

import { grid, mountChoice, name, pager } from './controls.js';
import { ask, el, to } from './page.js';
import { bytes, count, date, exact, time } from './text.js';

function file(mount, { path, inode }) {
  return path === null ? `inode ${inode} (unlinked)` : el('a', { href: to('files', { mount, path }) }, name(path));
}

function range(lock) {
  if (lock.last_byte !== null) {
    return `${exact(lock.first_byte)} to ${exact(lock.last_byte)}`;
  }
  return lock.first_byte === '0' ? 'whole file' : `${exact(lock.first_byte)} to the end`;
}

function omitted(listed, total, table) {
  return listed.length === total ? null
    : el('p', { class: 'quiet' }, `Only the first ${listed.length} of ${count(total)} are shown. The SQL table ${table} has all of them.`);
}

function card(mount, session) {
  const locks = session.locks.map((lock) => [file(mount, lock), el('span', { class: `badge ${lock.type.toLowerCase()}` }, lock.type.toLowerCase()),
    lock.kind === 'POSIX' ? 'fcntl' : 'flock', range(lock), lock.owner, lock.token]);
  const open = session.open.map((one) => [file(mount, one), bytes(Number(one.size)), date(Number(one.opened_millis))]);
  return el('li', { class: 'card stack session' }, el('h2', {}, session.client ? name(session.client) : 'Unnamed client'),
    el('p', { class: 'facts' }, el('span', {}, `Session ${session.id}`), el('span', {}, `started ${date(Number(session.created_millis))}`),
      el('span', {}, `TTL ${time(Number(session.ttl_millis) / 1000)}`), el('span', {}, count(session.lock_count, 'lock', 'locks'))),
    locks.length === 0 ? null : grid('Locks', [['Locked file', 'long'], ['Lock'], ['Kind'], ['Bytes'], ['Owner', 'number'], ['Fencing token', 'number']], locks, true),
    omitted(locks, session.lock_count, 'locks'),
    open.length === 0 ? null : el('details', {}, el('summary', {}, count(session.open_count, 'open file', 'open files')),
      grid('Open files', [['File', 'long'], ['Size', 'number'], ['Opened']], open), omitted(open, session.open_count, 'open_files')));
}

export async function sessions(page, query, signal) {
  const answer = await ask('sessions', { mount: query.get('mount'), after: query.get('after') }, { signal });
  const { mount } = answer;
  page.append(el('div', { class: 'tools' }, el('h1', { class: 'grow' }, 'Sessions'), mountChoice('sessions', answer)),
    el('p', {}, `${answer.total === 0 ? 'No sessions' : count(answer.total, 'session', 'sessions')} on this mount.`
      + ' A session holds the open files and locks of a client, and ends when the client stops renewing it.'),
    el('div', {}, el('ul', { class: 'stack' }, ...answer.sessions.map((session) => card(mount, session))),
      pager(query.has('after') ? to('sessions', { mount }) : null, answer.next === null ? null : to('sessions', { mount, after: answer.next }))));
}
