// Runs SQL as the user who is logged in. Values enter a statement only through the functions of this file.

import { ask, POST, Refusal } from './page.js';

const CANCEL_RETRY_MILLIS = 250;

/** One request to the server. */
export class Run {
  id = crypto.getRandomValues(new Uint32Array(4)).join('-');
  isDone = false;

  async start(query, text) {
    try {
      return await ask('sql', { ...query, run: this.id }, { ...POST, body: text });
    } finally {
      this.isDone = true;
    }
  }

  /** Repeats the request, because it can overtake the run that it cancels. */
  async cancel() {
    while (!this.isDone && !(await ask('interrupt', { run: this.id }, { ...POST, keepalive: true })).cancelled) {
      await new Promise((done) => setTimeout(done, CANCEL_RETRY_MILLIS));
    }
  }
}

function quoted(text, quote) {
  // The request would replace an unpaired surrogate with another character.
  if (/[\0\p{Cs}]/u.test(text)) {
    throw new Error('The text contains a null character or is not valid Unicode.');
  }
  return quote + text.replaceAll(quote, quote + quote) + quote;
}

export function literal(text) {
  return quoted(text, "'");
}

/** Returns an expression for a text in which no character is hidden, for SQL that the user reads, copies or edits. */
export function visibleLiteral(text) {
  const parts = text.split(/([\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}])/u).map((part, i) => (i % 2 === 0 ? literal(part) : `chr(${part.codePointAt(0)})`));
  return parts.length === 1 ? parts[0] : `(${parts.filter((part) => part !== "''").join(' || ')})`;
}

/** Returns an expression for the current path of an inode, so that a rename cannot redirect an action. */
export function pathOf({ mount, inode }) {
  return `PATH_OF(${literal(mount)}, ${integer(inode)})`;
}

export function identifier(text) {
  return quoted(text, '"');
}

export function integer(value) {
  if (!/^-?\d{1,19}$/.test(value)) {
    throw new Error(`“${value}” is not an integer.`);
  }
  return String(value);
}

/** Returns the milliseconds since 1970 of a timestamp in a result. The console's sessions use UTC. */
export function millis(timestamp) {
  return Date.parse(`${timestamp.replace(' ', 'T').replace(/\+00$/, '')}Z`);
}

function results(outcome) {
  if (outcome.failure !== null) {
    throw Object.assign(new Refusal(400, `${outcome.failure.message} (SQLSTATE ${outcome.failure.state})`), { state: outcome.failure.state });
  }
  return outcome.results;
}

function rows(result) {
  return result.rows.map((row) => Object.fromEntries(row.map((value, i) => [result.columns[i].name.toLowerCase(), value])));
}

/**
 * Runs queries in a read-only session, and cancels them when the user leaves the page.
 *
 * @returns for each query its rows, as objects of texts; the property `truncated` of the list is set if rows are missing
 */
export async function read(mount, signal, ...queries) {
  signal.throwIfAborted();
  const run = new Run();
  // If the request to cancel fails, the server's time limit ends the queries.
  const cancel = () => run.cancel().catch(() => {});
  signal.addEventListener('abort', cancel);
  addEventListener('pagehide', cancel);
  try {
    return results(await run.start({ mount, mode: 'read' }, queries.join(';\n')))
      .map((result) => Object.assign(rows(result), { truncated: result.truncated }));
  } finally {
    signal.removeEventListener('abort', cancel);
    removeEventListener('pagehide', cancel);
  }
}

/** Runs one statement that changes something, and returns its rows with the property `notices`. Fails if it matched no row. */
export async function write(mount, statement) {
  const [result] = results(await new Run().start({ mount, mode: 'write' }, statement));
  if (result.changed === '0') {
    throw new Error('Nothing was changed, because the item no longer exists. Reload the page.');
  }
  return Object.assign(rows(result), { notices: result.notices });
}
