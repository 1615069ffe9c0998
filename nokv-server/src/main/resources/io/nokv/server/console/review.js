// The review of a draft. It shows one version of the draft and merges that version, so that later changes are not published unseen.

import { crumbs, icon, incomplete, listCard, name, offeredSql } from './controls.js';
import { action, actions, choice } from './dialog.js';
import { el, notice, to } from './page.js';
import { integer, literal, pathOf, read, visibleLiteral, write } from './query.js';
import { bytes, count } from './text.js';

const MAX_ROWS = 500;
const WINNERS = [['', 'Choose…'], ['DRAFT', 'The draft’s version'], ['ORIGIN', 'The origin’s version']];

function badge(kind) {
  return el('span', { class: `badge ${kind.toLowerCase()}` }, kind[0] + kind.slice(1).toLowerCase());
}

function relative(path) {
  return path === '' ? el('i', {}, 'The directory itself') : name(path);
}

function conflictsQuery(draft, version) {
  return `SELECT relative_path, in_draft, in_origin, changed_path FROM DRAFT_CONFLICTS(${pathOf(draft)}, ${integer(version)}) ORDER BY 1, 2, 3`;
}

function merge(draft, version, changes, conflicts) {
  const button = action('Merge', null, () => {
    const winner = choice('winner', `For the ${count(conflicts.length, 'conflict', 'conflicts')}, keep`, WINNERS);
    winner.querySelector('select').required = true;
    return {
      title: 'Merge a draft',
      text: [`Apply the ${count(changes, 'change', 'changes')} that you have reviewed to `, el('b', {}, name(draft.origin)),
        '? Later changes of the draft are not merged. Replaced and removed files go to the trash.'],
      fields: conflicts.length === 0 ? [] : [winner],
      confirm: 'Merge',
      isDestructive: conflicts.length > 0,
      act: async (values) => {
        // A winner would also decide the conflicts that have arisen since the review.
        if (values.winner && JSON.stringify((await read(draft.mount, new AbortController().signal, conflictsQuery(draft, version)))[0]) !== JSON.stringify(conflicts)) {
          throw new Error('The conflicts have changed since this review, and nothing was merged. Reload the page to review them.');
        }
        const rows = await write(draft.mount, `SELECT changes, conflicts FROM MERGE_DRAFT(${pathOf(draft)}, ${integer(version)}`
          + `${values.winner ? `, winner => ${literal(values.winner)}` : ''})`);
        return `Merged ${draft.path} with ${count(Number(rows[0].changes), 'change', 'changes')} to ${draft.origin}.`
          + rows.notices.map((text) => ` Warning: ${text}.`).join('');
      },
    };
  });
  button.className = 'primary';
  return button;
}

function changesCard(draft, version, rows, total) {
  const size = (row, value) => (value === null || row.type === 'DIRECTORY' ? '' : bytes(Number(value)));
  const place = (row) => (row.kind === 'REMOVED' ? relative(row.relative_path)
    : el('a', { href: to('files', { mount: draft.mount, path: `${draft.path}/${row.relative_path}`, at: version }) }, relative(row.relative_path)));
  const compare = (row) => (row.kind !== 'CHANGED' || row.type !== 'FILE' || draft.base_path === null ? null : actions(el('a', {
    href: to('files', { mount: draft.mount, path: `${draft.path}/${row.relative_path}`, at: version, since: draft.base_version, old: `${draft.base_path}/${row.relative_path}` }),
  }, 'Compare')));
  return listCard('Changes', 'The draft has no changes since it was created or last merged.',
    [['Path', 'long'], ['Change'], ['Size before', 'number'], ['Size after', 'number'], ['Changed attributes'], ['Actions', 'number']],
    rows.map((row) => [el('span', {}, icon(row.type), place(row)), badge(row.kind), size(row, row.size_before), size(row, row.size_after), (row.changes ?? '').replaceAll(',', ', '), compare(row)]),
    total > rows.length ? notice('warning', `Only the first ${count(rows.length)} of ${count(total)} changes are shown. The SQL below lists all of them.`) : null);
}

function conflictsCard(conflicts) {
  return listCard('Conflicts', '', [['Path', 'long'], ['In the draft'], ['In the origin']], conflicts.slice(0, MAX_ROWS).map((row) => [
    el('div', {}, relative(row.relative_path),
      row.changed_path && row.changed_path !== row.relative_path ? el('p', { class: 'quiet' }, 'The other side changed ', name(row.changed_path)) : null),
    badge(row.in_draft), badge(row.in_origin)]),
  el('p', { class: 'quiet' }, 'Both sides changed these paths. Make them equal and review again, or choose one side for all of them when you merge.'),
  conflicts.length > MAX_ROWS ? notice('warning', `Only the first ${MAX_ROWS} conflicts are shown. The SQL below lists all of them.`) : null, incomplete(conflicts));
}

/** Draws the review of the draft with the number `inode`. `answer` is the Versions page of its directory. */
export async function review(page, answer, inode, signal) {
  const { mount, version } = answer;
  const found = answer.drafts.find((one) => one.inode === inode && one.path !== null);
  if (found === undefined) {
    throw new Error('This directory is no longer the draft that the link names.');
  }
  const draft = { ...found, mount };
  const diff = `FROM DRAFT_DIFF(${pathOf(draft)}, ${integer(version)})`;
  const [kinds, rows] = await read(mount, signal, `SELECT kind, count(*) AS n ${diff} GROUP BY 1 ORDER BY 1`,
    `SELECT kind, relative_path, type, size_before, size_after, changes ${diff} LIMIT ${MAX_ROWS}`);
  const total = kinds.reduce((all, row) => all + Number(row.n), 0);
  let conflicts = [];
  let problem = null;
  try {
    [conflicts] = await read(mount, signal, conflictsQuery(draft, version));
  } catch (error) {
    problem = notice('warning', 'The draft cannot be compared with its origin.', el('p', {}, name(error.message)));
  }
  const offered = (call) => `SELECT * FROM ${call}(${visibleLiteral(draft.path)}, ${integer(version)})`;
  page.append(...[el('div', { class: 'tools' }, crumbs(answer, (path) => to('versions', { mount, path }))),
    el('div', { class: 'tools' }, el('div', { class: 'review-title' }, el('h1', {}, 'Review of a draft'),
      draft.origin === null ? null : el('p', { class: 'review-summary' }, 'Merges into ', el('a', { href: to('versions', { mount, path: draft.origin }) }, name(draft.origin))),
      el('p', { class: 'review-summary' }, total === 0 ? 'No changes' : kinds.map((row) => `${count(Number(row.n))} ${row.kind.toLowerCase()}`).join(', '),
        problem !== null || total === 0 ? '' : `, with ${conflicts.length === 0 ? 'no conflicts' : count(conflicts.length, 'conflict', 'conflicts')}`),
      draft.may_merge || problem !== null ? null : el('p', { class: 'quiet' }, 'A user who may write to the origin can merge this draft.')),
    draft.may_merge && problem === null && total > 0 ? merge(draft, version, total, conflicts) : null),
    problem, conflicts.length === 0 ? null : conflictsCard(conflicts), changesCard(draft, version, rows, total),
    offeredSql(mount, `${offered('DRAFT_DIFF')};\n${offered('DRAFT_CONFLICTS')}`)].filter((part) => part !== null));
}
