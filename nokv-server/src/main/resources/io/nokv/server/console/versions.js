// The snapshots, the schedule and the drafts of a directory.

import { crumbs, listCard, mountChoice, name, pager, relatedPages, withAction } from './controls.js';
import { action, actions, field } from './dialog.js';
import { ask, el, notice, to } from './page.js';
import { integer, literal, pathOf, read, write } from './query.js';
import { review } from './review.js';
import { describeSnapshot, restoreVersion, retireSnapshot, scheduledAt, takeSnapshot } from './snapshots.js';
import { bytes, count, date, editable } from './text.js';

const PERIODS = ['hourly', 'daily', 'weekly'];

function quiet(...text) {
  return el('p', { class: 'quiet' }, ...text);
}

/** Returns the parents of a version. Each kept one links to what the version has changed since. */
function parents({ mount, path, may_compare: mayCompare }, one, isKept) {
  return el('div', {}, ...one.parents.map((parent) => el('p', {}, isKept && parent.kept && mayCompare
    ? el('a', { href: to('files', { mount, path, at: one.at, since: parent.at }), title: 'Show the changes from this parent' }, name(parent.label)) : name(parent.label))));
}

function retiredRow(directory, one) {
  return [el('div', {}, name(one.label), ' ', el('span', { class: 'badge past' }, 'retired')), parents(directory, one, false), '', '', '', null];
}

/** Returns the table of the snapshots, and of the retired versions between them. It has a column of parents only if a version has one. */
function snapshotsCard(directory, answer, held) {
  const all = [...answer.snapshots, ...answer.retired].sort((a, b) => Number(BigInt(b.at) - BigInt(a.at)));
  const hasParents = all.some((one) => one.parents.length > 0);
  const shownOf = (cells) => cells.filter((_, i) => hasParents || i !== 1);
  return listCard('Snapshots', 'This directory has no snapshots of its own.',
    shownOf([['Label', 'long'], ['Parents', 'parents'], ['Created'], ['Size', 'number'], ['Expires'], ['Actions', 'number']]),
    all.map((one) => shownOf(answer.retired.includes(one) ? retiredRow(directory, one) : snapshotRow(directory, one, held.get(`${one.root} ${one.at}`)))));
}

function snapshotRow(directory, one, held) {
  const { mount, path } = directory;
  const isOwn = one.root === directory.inode;
  const inode = isOwn ? one.root : null;
  return [
    el('div', {}, el('a', { href: to('files', { mount, path, at: one.at, inode }) }, one.label === '' ? el('i', {}, 'Unlabeled') : name(one.label)), ' ',
      one.fixed ? el('span', { class: 'badge' }, 'fixed') : null, one.message === '' ? null : el('p', { class: 'message' }, name(one.message)),
      isOwn ? null : quiet('Taken of an earlier directory at this path.')),
    parents(directory, one, true),
    el('div', {}, date(Number(one.created_millis)), one.author === '' ? null : quiet('by ', name(one.author))),
    el('div', {}, one.usage === null ? 'not summed' : bytes(Number(one.usage.bytes)), one.usage === null ? null : quiet(count(Number(one.usage.files), 'file', 'files')), held),
    one.expires_millis !== '0' ? date(Number(one.expires_millis)) : !Number.isNaN(scheduledAt(one.label)) && directory.isScheduled && !one.fixed ? 'By schedule' : 'Never',
    actions(isOwn && directory.may_compare ? el('a', { href: to('files', { mount, path, since: one.at }) }, 'Changes') : null,
      directory.may_restore ? restoreVersion('Restore', describeSnapshot(one), { ...directory, inode: one.root }, one.at, describeSnapshot(one)) : null,
      one.may_retire ? retireSnapshot({ ...one, mount, path }) : null)];
}

/** Adds the bytes that the snapshots hold. They take longer to compute than the rest of the page. */
async function showHeldBytes(mount, cells, signal) {
  const [rows] = await read(mount, signal, 'SELECT root_inode, read_version, held_bytes, held_blob_bytes FROM nokv.snapshots'
    + ` WHERE read_version IN (${[...cells.keys()].map((key) => integer(key.split(' ')[1])).join(', ')})`);
  for (const row of rows) {
    const parts = [[row.held_blob_bytes, 'blobs'], [row.held_bytes, 'metadata']].filter(([value]) => Number(value) > 0);
    cells.get(`${row.root_inode} ${row.read_version}`)?.append(...parts.map(([value, kind]) => quiet(`holds ${bytes(Number(value))} of ${kind}`)));
  }
}

function setSchedule(directory, numbers) {
  return write(directory.mount, `SELECT * FROM SCHEDULE_SNAPSHOTS(${pathOf(directory)}, ${numbers.map(integer).join(', ')})`);
}

function scheduleActions(directory, current) {
  const place = () => el('b', {}, name(directory.path));
  return actions(!directory.may_snapshot ? null : action(current === null ? 'Add schedule' : 'Change schedule', null, () => ({
    title: 'Schedule snapshots',
    text: ['Choose how many snapshots of ', place(), ' the server keeps for each period.',
      current === null ? ' It takes the first one now.' : ' Lowering a number retires the surplus snapshots, which cannot be undone.'],
    fields: [el('div', { class: 'entries thirds' }, ...PERIODS.map((period) => field(period, period[0].toUpperCase() + period.slice(1), {
      inputmode: 'numeric', pattern: '[0-9]{1,4}', title: 'A number up to 1,000', required: true, value: String((current ?? { daily: 7, weekly: 4 })[period] ?? 0),
    })))],
    confirm: 'Set schedule',
    act: async (values) => {
      if (PERIODS.every((period) => Number(values[period]) === 0)) {
        throw new Error('Enter at least one number above 0.');
      }
      await setSchedule(directory, PERIODS.map((period) => values[period]));
      return `Set the schedule of ${directory.path}.`;
    },
  })), current === null ? null : action('Remove schedule', null, () => ({
    title: 'Remove a schedule',
    text: ['Stop taking snapshots of ', place(), '? The existing ones stay until you retire them.'],
    confirm: 'Remove',
    isDestructive: true,
    act: async () => {
      await setSchedule(directory, [0]);
      return `Removed the schedule of ${directory.path}.`;
    },
  })));
}

function scheduleCard(directory, schedule) {
  const kept = PERIODS.filter((period) => schedule?.[period] > 0).map((period) => `${count(schedule[period])} ${period}`);
  return el('section', { class: 'card stack', 'aria-label': 'Schedule' },
    el('div', { class: 'tools' }, el('h2', { class: 'grow' }, 'Schedule'), directory.may_schedule ? scheduleActions(directory, schedule) : null),
    schedule === null ? quiet('This directory has no snapshot schedule.')
      : el('p', {}, `Keeps ${new Intl.ListFormat('en-GB').format(kept)} snapshots. `,
        schedule.last_taken_millis === '0' ? 'None has been taken yet.' : `The last one was taken on ${date(Number(schedule.last_taken_millis))}.`),
    schedule?.problem ? notice('warning', 'The schedule is paused.', el('p', {}, name(schedule.problem))) : null);
}

function createDraft(directory) {
  return action('Create draft', null, () => ({
    title: 'Create a draft',
    text: ['A draft is a copy of ', el('b', {}, name(directory.path)), ' that you can change, review and merge back. No file contents are copied.'],
    fields: [field('path', 'Path of the draft', { required: true, pattern: '/.+', title: 'An absolute path', value: editable(directory.draft_path) },
      'It must be new and outside the directory, and you must be allowed to write to its parent.')],
    confirm: 'Create draft',
    act: async ({ path }) => `Created the draft ${(await write(directory.mount, `SELECT draft_path FROM CREATE_DRAFT(${pathOf(directory)}, ${literal(path)})`))[0].draft_path}.`,
  }));
}

function draftRow(mount, draft) {
  const link = (page, path) => (path === null ? el('i', {}, 'Deleted or hidden') : el('a', { href: to(page, { mount, path }) }, name(path)));
  return [link('files', draft.path), link('versions', draft.origin), date(Number(draft.created_millis)), actions(
    draft.may_review ? el('a', { href: to('versions', { mount, path: draft.path, review: draft.inode }) }, 'Review') : null,
    !draft.may_drop ? null : action('Drop', draft.path, () => ({
      title: 'Drop a draft',
      text: ['Drop the draft ', el('b', {}, name(draft.path)), '? Its directory moves to the trash, and its changes can no longer be merged.'],
      confirm: 'Drop',
      isDestructive: true,
      act: async () => {
        await write(mount, `SELECT * FROM DROP_DRAFT(${pathOf({ mount, inode: draft.inode })})`);
        return `Dropped the draft ${draft.path}.`;
      },
    })))];
}

function belowCard({ mount, directory, below, more_below: hasMore }) {
  const number = (value) => (value === 0 ? '–' : count(value));
  return listCard(directory === null ? 'Your directories' : 'Directories below with versions', 'You have access to no directory.',
    [['Directory', 'long'], ['Snapshots', 'number'], ['Schedule', 'number'], ['Drafts', 'number']],
    below.map((one) => [el('a', { href: to('versions', { mount, path: one.path }) }, name(one.path)), number(one.snapshots), one.schedules === 0 ? '–' : 'yes', number(one.drafts)]),
    hasMore ? quiet(`Only the first ${below.length} are shown. Open a subdirectory to see the others.`) : null);
}

export async function versions(page, query, signal) {
  const answer = await ask('versions', { mount: query.get('mount'), path: query.get('path'), before: query.get('before') }, { signal });
  if (query.has('review')) {
    await review(page, answer, query.get('review'), signal);
    return;
  }
  const { mount } = answer;
  page.append(el('h1', { class: 'unseen' }, 'Versions'), el('div', { class: 'tools' }, crumbs(answer, (path) => to('versions', { mount, path })),
    relatedPages('versions', mount, answer.directory?.path), mountChoice('versions', answer)));
  if (answer.directory === null) {
    page.append(belowCard(answer));
    return;
  }
  const directory = { ...answer.directory, mount, isScheduled: answer.schedule !== null };
  const { path } = directory;
  const held = new Map(answer.snapshots.map((one) => [`${one.root} ${one.at}`, el('div', {})]));
  const snapshots = withAction(snapshotsCard(directory, answer, held), directory.may_snapshot ? takeSnapshot(directory) : null);
  snapshots.append(pager(query.has('before') ? to('versions', { mount, path }) : null, answer.next === null ? null : to('versions', { mount, path, before: answer.next })) ?? '');
  const drafts = withAction(listCard('Drafts', 'This directory has no drafts.', [['Draft', 'long'], ['Merges into', 'long'], ['Created'], ['Actions', 'number']],
    answer.drafts.map((draft) => draftRow(mount, draft)),
    directory.draft_path === null && directory.may_restore ? quiet('A draft must be outside this directory, where you may not write. Ask an administrator for a grant on another directory.') : null),
  directory.draft_path === null ? null : createDraft(directory));
  // The root can have no drafts, and its page is mostly used to find the other directories.
  const cards = path === '/' ? [snapshots, scheduleCard(directory, answer.schedule)] : [drafts, snapshots, scheduleCard(directory, answer.schedule)];
  const below = answer.below.length === 0 ? [] : [belowCard(answer)];
  page.append(...(answer.snapshots.length === 0 && answer.drafts.length === 0 ? [...below, ...cards] : [...cards, ...below]));
  if (held.size > 0) {
    snapshots.setAttribute('aria-busy', 'true');
    await showHeldBytes(mount, held, signal).catch((error) => snapshots.append(quiet('Cannot compute the space that the snapshots hold: ', name(error.message))));
    snapshots.removeAttribute('aria-busy');
  }
}
