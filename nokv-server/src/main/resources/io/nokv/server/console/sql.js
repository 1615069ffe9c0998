// The SQL page: an editor, and the results of what it ran.

import { readCatalog, tableList } from './catalog.js';
import { replaceRange, withCompletion } from './completion.js';
import { dropDown, name } from './controls.js';
import { ask, el, notice, to } from './page.js';
import { Run } from './query.js';
import { record, showHistory } from './recent.js';
import { failure, result } from './results.js';
import { count, shown } from './text.js';

const EXAMPLES = [
  ['Largest files', "SELECT path, size, mtime\nFROM files\nWHERE type = 'FILE'\nORDER BY size DESC\nLIMIT 20"],
  ['Space by directory', "SELECT path, files, bytes\nFROM DU('/', 1)\nORDER BY bytes DESC"],
  ['Space by extension', "SELECT extension, count(*) AS files, sum(size) AS bytes\nFROM files\nWHERE type = 'FILE'\nGROUP BY extension\nORDER BY bytes DESC"],
  ['Snapshots', 'SELECT label, PATH_OF(mount, root_inode) AS path, read_version, created_at\nFROM nokv.snapshots\nORDER BY created_at DESC'],
  ['Tables', 'SHOW TABLES'],
];

/** The text survives a visit to another page. It is not stored or put into the address, because it may contain a password. */
let draft = EXAMPLES[0][1];

export async function sql(page, query, signal) {
  const choice = await ask('mounts', { mount: query.get('mount') }, { signal });
  let { mount } = choice;
  let running = null;
  // A link can fill the editor, but it neither runs the text nor allows writes.
  draft = query.get('q') ?? draft;
  const editor = el('textarea', {
    id: 'editor', 'aria-label': 'SQL statements', 'aria-describedby': 'keys', rows: 8, spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off',
    'data-focus': true, oninput: () => { draft = editor.value; },
  });
  editor.value = draft;
  const writes = el('input', { id: 'writes', type: 'checkbox' });
  const status = el('p', { class: 'quiet', role: 'status' });
  const output = el('div', { class: 'stack output' });

  let catalog = { tables: new Map(), functions: [] };
  const tables = el('div', {}, el('p', { class: 'quiet' }, 'Loading…'));
  const loadCatalog = async () => {
    try {
      catalog = await readCatalog(mount, signal);
      tables.replaceChildren(tableList(catalog, (text) => replaceRange(editor, text)));
    } catch (error) {
      tables.replaceChildren(el('p', { class: 'quiet' }, `Cannot list the tables: ${shown(error.message)}`));
    }
  };
  const recent = el('section', { class: 'card recent', 'aria-label': 'History', tabindex: -1 });
  const loadHistory = () => showHistory(recent, (text) => replaceRange(editor, text, 0, editor.value.length));
  loadHistory();
  loadCatalog();

  const cancel = () => running?.cancel().catch((error) => { status.textContent = `Could not cancel: ${error.message}`; });
  const show = (outcome, text, start, mode) => {
    const error = outcome.failure === null ? null : failure(outcome, text, start, mode === 'read');
    output.replaceChildren(...[error,
      outcome.rolled_back ? notice('warning', 'The transaction was not committed, so it was rolled back. Put BEGIN and COMMIT into the same run.') : null,
      ...outcome.results.flatMap((one) => one.notices).map((text) => notice('warning', name(text))),
      ...outcome.results.map(result)].filter((part) => part));
    status.textContent = error === null ? `${count(outcome.results.length, 'statement', 'statements')} finished.` : '';
    // The selection decides what the next run executes, so the caret moves to the error only if nothing is selected.
    const offset = outcome.failure?.offset ?? null;
    if (offset !== null && editor.value === text && editor.selectionStart === editor.selectionEnd && !signal.aborted) {
      editor.focus();
      editor.setSelectionRange(start + offset, start + offset);
    }
  };
  const execute = async (isExplain) => {
    if (running !== null) {
      return;
    }
    const text = editor.value;
    const [start, end] = editor.selectionStart === editor.selectionEnd ? [0, text.length] : [editor.selectionStart, editor.selectionEnd];
    const mode = isExplain ? 'explain' : writes.checked ? 'write' : 'read';
    running = new Run();
    update();
    output.replaceChildren();
    status.textContent = 'Running…';
    try {
      const outcome = await running.start({ mount, mode }, text.slice(start, end));
      show(outcome, text, start, mode);
      record(text.slice(start, end), outcome);
      loadHistory();
      if (outcome.results.some(({ command }) => ['CREATE', 'ALTER', 'DROP'].includes(command))) {
        loadCatalog();
      }
    } catch (error) {
      const isUnknown = mode === 'write' && (!error.status || error.status === 500);
      status.textContent = '';
      output.replaceChildren(notice('problem', error.message,
        isUnknown ? el('p', {}, 'The statements may have been committed. Check before you run them again.') : null));
    }
    running = null;
    update();
  };
  // The buttons stay focusable while they are unavailable, so the keyboard focus is not lost.
  const button = (id, label, kind, onclick) => el('button', { id, type: 'button', class: kind, onclick }, label);
  const buttons = [button('run', 'Run', 'primary', () => execute(false)), button('explain', 'Explain', 'plain', () => execute(true)),
    button('cancel', 'Cancel', null, cancel)];
  function update() {
    buttons.forEach((one) => one.setAttribute('aria-disabled', String((one.id === 'cancel') === (running === null))));
  }
  update();

  page.addEventListener('keydown', (event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      execute(event.shiftKey);
    } else if (event.key === 'Escape') {
      cancel();
    }
  });
  signal.addEventListener('abort', cancel);
  addEventListener('pagehide', cancel, { signal });

  page.append(el('div', { class: 'tools' }, el('h1', { class: 'grow' }, 'SQL'),
    choice.mounts.length < 2 ? null : dropDown('mount', 'Mount', choice.mounts.map((one) => [one, shown(one)]), mount, (chosen) => {
      mount = chosen;
      history.replaceState(null, '', to('sql', { mount }));
      loadCatalog();
    }),
    dropDown('example', 'Example', [['', 'Choose…'], ...EXAMPLES.map(([title, text]) => [text, title])], '', (text) => {
      draft = text || draft;
      editor.value = draft;
    })),
  el('div', { class: 'workbench' }, el('div', { class: 'stack' }, el('div', { class: 'stack editor' }, withCompletion(editor, () => catalog), el('div', { class: 'tools' }, el('div', { class: 'buttons' }, ...buttons),
    el('label', { class: 'field switch' }, writes, 'Allow writes'), el('div', { class: 'grow' }, status),
    el('p', { id: 'keys', class: 'quiet wide' }, 'Ctrl+Enter runs the selection, or all. Ctrl+Space suggests, Tab accepts. Esc cancels. Times are in UTC.'))), output),
  el('aside', { class: 'stack' }, el('section', { class: 'card tables', 'aria-label': 'Tables' }, el('h2', {}, 'Tables'), tables), recent)));
}
