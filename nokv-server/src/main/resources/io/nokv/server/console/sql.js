// The SQL page: an editor, and the results of what it ran.

import { dropDown } from './controls.js';
import { ask, el, notice, to } from './page.js';
import { failure, result } from './results.js';
import { count, shown } from './text.js';

const CANCEL_RETRY_MILLIS = 250;
const HEADERS = { 'X-NoKV-Console': 'sql' };
const EXAMPLES = [
  ['Largest files', "SELECT path, size, mtime\nFROM files\nWHERE type = 'FILE'\nORDER BY size DESC\nLIMIT 20"],
  ['Space by directory', "SELECT path, files, bytes\nFROM DU('/', 1)\nORDER BY bytes DESC"],
  ['Space by extension', "SELECT extension, count(*) AS files, sum(size) AS bytes\nFROM files\nWHERE type = 'FILE'\nGROUP BY extension\nORDER BY bytes DESC"],
  ['Snapshots', 'SELECT label, PATH_OF(mount, root_inode) AS path, read_version, created_at\nFROM snapshots\nORDER BY created_at DESC'],
  ['Tables', 'SHOW TABLES'],
];

/** The text survives a visit to another page. It is not stored or put into the address, because it may contain a password. */
let draft = EXAMPLES[0][1];

/** One request to the server. */
class Run {
  id = crypto.getRandomValues(new Uint32Array(4)).join('-');
  isDone = false;

  async start(query, text) {
    try {
      return await ask('sql', { ...query, run: this.id }, { method: 'POST', headers: HEADERS, body: text });
    } finally {
      this.isDone = true;
    }
  }

  /** Repeats the request, because it can overtake the run that it cancels. */
  async cancel() {
    while (!this.isDone && !(await ask('interrupt', { run: this.id }, { method: 'POST', headers: HEADERS, keepalive: true })).cancelled) {
      await new Promise((done) => setTimeout(done, CANCEL_RETRY_MILLIS));
    }
  }
}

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

  const cancel = () => running?.cancel().catch((error) => { status.textContent = `Could not cancel: ${error.message}`; });
  const show = (outcome, text, start, mode) => {
    const error = outcome.failure === null ? null : failure(outcome, text, start, mode === 'read');
    output.replaceChildren(...[error,
      outcome.rolled_back ? notice('warning', 'The transaction was not committed, so it was rolled back. Put BEGIN and COMMIT into the same run.') : null,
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
      show(await running.start({ mount, mode }, text.slice(start, end)), text, start, mode);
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
    }),
    dropDown('example', 'Example', [['', 'Choose…'], ...EXAMPLES.map(([title, text]) => [text, title])], '', (text) => {
      draft = text || draft;
      editor.value = draft;
    })),
  el('div', { class: 'stack editor' }, editor, el('div', { class: 'tools' }, el('div', { class: 'buttons' }, ...buttons),
    el('label', { class: 'field switch' }, writes, 'Allow writes'), el('div', { class: 'grow' }, status),
    el('p', { id: 'keys', class: 'quiet wide' }, 'Ctrl+Enter runs the selection, or all. Esc cancels. Times are in UTC.'))), output);
}
