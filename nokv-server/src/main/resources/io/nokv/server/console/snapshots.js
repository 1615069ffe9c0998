// The actions on snapshots. A restore changes the path that its dialog names. The others identify a directory by its inode.

import { name } from './controls.js';
import { action, choice, field } from './dialog.js';
import { el } from './page.js';
import { integer, literal, write } from './query.js';
import { count, date, shown } from './text.js';

const FIXED = 'fixed';
const LIFETIMES = [['', 'Until it is retired'], [FIXED, 'As a fixed snapshot'], ['86400', '1 day'], ['604800', '7 days'], ['2592000', '30 days'], ['31536000', '365 days']];
const MISSING_FILES = [['', 'Fail without changing anything'], ['SKIP', 'Skip them'], ['RECREATE', 'Recreate them without their content']];

function place({ mount, path }) {
  return el('b', {}, name(`${mount}:${path ?? '(deleted directory)'}`));
}

/** Returns a text that distinguishes a snapshot from others with the same label. */
export function describeSnapshot({ label, created_millis: created }) {
  return `${label === '' ? 'the snapshot' : `the snapshot “${label}”`} of ${date(Number(created))}`;
}

/** Returns the time in the label of a scheduled snapshot, or NaN for another label. */
export function scheduledAt(label) {
  const [, day, hour, minute] = /^auto-(\d{4}-\d\d-\d\d)-(\d\d)(\d\d)$/.exec(label) ?? [];
  return day === undefined ? NaN : Date.parse(`${day}T${hour}:${minute}Z`);
}

/** Returns the snapshots as options, and `current` too if it is the version of none. */
export function versionOptions(snapshots, current) {
  const options = snapshots.map((one) => [one.version,
    Number.isNaN(scheduledAt(one.label)) ? `${shown(one.label) || 'Unlabeled'} (${date(Number(one.created_millis))})` : one.label]);
  return current === null || options.some(([version]) => version === current) ? options : [[current, `Version ${current}`], ...options];
}

/** Only a fixed snapshot has a message, and it needs a label. */
function snapshotFields() {
  const [label, lifetime, message] = [field('label', 'Label'), choice('ttl', 'Keep it', LIFETIMES),
    field('message', 'Message (optional)', {}, 'The label of a fixed snapshot never moves to another version.')];
  message.hidden = true;
  lifetime.querySelector('select').addEventListener('change', ({ target }) => {
    message.hidden = target.value !== FIXED;
    label.querySelector('input').required = target.value === FIXED;
  });
  return [label, lifetime, message];
}

/** Returns the button that takes a snapshot. `directory` has a mount, a path and an inode. */
export function takeSnapshot(directory) {
  const { mount, inode } = directory;
  return action('Take snapshot', null, () => ({
    title: 'Take a snapshot',
    text: ['The snapshot keeps the current version of ', place(directory), ' readable.'],
    fields: snapshotFields(),
    confirm: 'Take snapshot',
    act: async ({ label, ttl, message }) => {
      await write(mount, `SELECT read_version FROM SNAPSHOT_SUBTREE(${literal(mount)}, ${integer(inode)}, label => ${literal(label)}`
        + `${ttl === FIXED ? `, fixed => TRUE, message => ${literal(message)}` : ttl === '' ? '' : `, ttl => ${integer(ttl)}`})`);
      return `Took a snapshot of ${directory.path}.`;
    },
  }));
}

/** Returns the button that gives the path of `directory` the state that its inode had at `version`, which `source` describes. */
export function restoreVersion(label, subject, directory, version, source) {
  const { mount } = directory;
  return action(label, subject, () => ({
    title: 'Restore a directory',
    text: ['Revert ', place(directory), ' and everything below it to ', name(source),
      '? Later changes are undone. Entries that were added since then go to the trash, or are deleted if the trash is disabled.',
      ' If the directory is imported or followed, only its index is restored: no file comes back in the source, and a follower undoes the restore.'],
    fields: [choice('missing', 'Missing files, whose content NoKV did not store', MISSING_FILES)],
    confirm: 'Restore',
    isDestructive: true,
    act: async ({ missing }) => {
      const [row] = await write(mount, `SELECT * FROM RESTORE_SUBTREE(${literal(directory.path)}, ${integer(version)}, source_inode => ${integer(directory.inode)}`
        + `${missing === '' ? '' : `, missing_files => ${literal(missing)}`})`);
      return `Restored ${directory.path} with ${count(Number(row.changes), 'change', 'changes')}.`
        + (row.missing === '0' ? '' : ` ${count(Number(row.missing), 'file', 'files')} ${missing === 'SKIP' ? 'stayed missing' : 'came back without content'}.`);
    },
  }));
}

export function retireSnapshot(snapshot) {
  const { mount } = snapshot;
  return action('Retire', describeSnapshot(snapshot), () => ({
    title: 'Retire a snapshot',
    text: ['Retire ', name(describeSnapshot(snapshot)), ' on ', place(snapshot), '? Data that only this snapshot keeps will be deleted. This cannot be undone.',
      snapshot.fixed ? ' The snapshot is fixed, so others may rely on its label.' : ''],
    fields: snapshot.fixed ? [el('label', { class: 'field' }, el('input', { type: 'checkbox', name: 'force', required: true }), 'Retire it although it is fixed')] : [],
    confirm: 'Retire',
    isDestructive: true,
    act: async ({ force }) => {
      await write(mount, `SELECT * FROM RETIRE_SNAPSHOT(${literal(mount)}, ${integer(snapshot.root)}, ${integer(snapshot.at)}${force ? ', force => TRUE' : ''})`);
      return `Retired ${describeSnapshot(snapshot)}.`;
    },
  }));
}
