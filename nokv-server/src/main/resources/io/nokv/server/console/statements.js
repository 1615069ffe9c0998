// SQL statements that run, and the last ones that took long.

import { ask, el, follow } from './page.js';
import { clock, shown, shownLines, time } from './text.js';

const AGAIN_MILLIS = 2000;

/** A plan is asked for when somebody opens it. */
function plan(statement) {
  const text = el('pre', {}, 'Planning…');
  let asked = false;
  return el('details', {
    ontoggle: async (event) => {
      if (!event.target.open || asked) {
        return;
      }
      asked = true;
      try {
        text.textContent = shownLines((await ask('plan', { id: statement.id })).join('\n'));
      } catch (error) {
        text.textContent = error.message;
      }
    },
  }, el('summary', {}, 'Plan'), text);
}

function facts(statement, ...more) {
  return el('p', { class: 'facts' }, ...more, statement.user ? el('bdi', {}, shown(statement.user)) : null,
    el('span', {}, 'on mount ', el('bdi', {}, shown(statement.mount))));
}

class Running {
  constructor(statement, said) {
    this.seconds = el('b', {});
    this.state = el('span', {});
    const button = el('button', {
      type: 'button',
      onclick: async () => {
        button.disabled = true;
        try {
          await ask('cancel', { id: statement.id }, { method: 'POST', headers: { 'X-NoKV-Console': 'cancel' } });
          said.replaceChildren('The statement was cancelled.');
        } catch (error) {
          said.replaceChildren(error.message);
          button.disabled = false;
        }
      },
    }, 'Cancel');
    this.element = el('li', { class: 'card statement' }, facts(statement, this.seconds, this.state), el('pre', {}, shownLines(statement.sql)),
      el('div', { class: 'actions' }, plan(statement), button));
    this.update(statement);
  }

  update(statement) {
    this.seconds.textContent = time(statement.seconds);
    this.state.textContent = statement.waits ? 'waiting for the client to fetch rows' : '';
  }
}

function slow(statement) {
  return el('li', { class: 'card statement' }, facts(statement, el('b', {}, time(statement.seconds)),
    el('time', { datetime: new Date(statement.started_millis).toISOString() }, `at ${clock(statement.started_millis)}`),
    statement.failure ? el('span', { class: 'tight' }, `failed: ${shown(statement.failure)}`) : null),
  el('pre', {}, shownLines(statement.sql)), el('div', { class: 'actions' }, plan(statement)));
}

/** Makes elements for what is new, keeps those that there are, so that nobody loses his place. */
function arrange(list, statements, known, make) {
  const ids = new Set(statements.map((statement) => statement.id));
  for (const [id, { element }] of known) {
    if (!ids.has(id)) {
      element.remove();
      known.delete(id);
    }
  }
  statements.forEach((statement, i) => {
    if (!known.has(statement.id)) {
      known.set(statement.id, make(statement));
    }
    const one = known.get(statement.id);
    one.update?.(statement);
    if (list.children[i] !== one.element) {
      list.insertBefore(one.element, list.children[i] ?? null);
    }
  });
}

export async function statements(page, _, signal) {
  const failure = el('p', { class: 'tight', role: 'alert' });
  const said = el('p', { class: 'quiet', role: 'status' });
  const runs = el('ul', { class: 'stack' });
  const none = el('p', { class: 'quiet' });
  const took = el('ul', { class: 'stack' });
  const few = el('p', { class: 'quiet' });
  const known = { running: new Map(), slow: new Map() };
  const draw = (answer) => {
    arrange(runs, answer.running, known.running, (statement) => new Running(statement, said));
    arrange(took, answer.slow, known.slow, (statement) => ({ element: slow(statement) }));
    none.textContent = answer.running.length === 0 ? 'No statement is running.' : '';
    const limit = answer.slow_millis === 0 ? 'Slow statements are not recorded, because log.slowMillis is 0.' : `No statement took longer than ${time(answer.slow_millis / 1000)}.`;
    few.textContent = answer.slow.length === 0 ? limit : '';
  };
  await follow('statements', AGAIN_MILLIS, signal, draw, (error) => {
    failure.textContent = error ? error.message : '';
  });
  page.append(el('h1', {}, 'Statements'), failure,
    el('section', { class: 'stack', 'aria-labelledby': 'running' }, el('h2', { id: 'running' }, 'Running'), said, none, runs),
    el('section', { class: 'stack', 'aria-labelledby': 'slow' }, el('h2', { id: 'slow' }, 'Slow statements, newest first'), few, took));
}
