// Elements, and answers of the server.

const SVG = 'http://www.w3.org/2000/svg';

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) {
      element.addEventListener(name.slice(2), value);
    } else if (value !== null && value !== undefined && value !== false) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...children.filter((child) => child !== null && child !== undefined));
  return element;
}

/** An element; texts among the children become text and nothing else. */
export function el(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

export function svg(tag, attributes = {}, ...children) {
  return fill(document.createElementNS(SVG, tag), attributes, children);
}

/** A link to a page of this console. */
export function to(page, query = {}) {
  const parameters = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== null && value !== undefined));
  return `#${page}${parameters.size ? `?${parameters}` : ''}`;
}

/** The options of a request that changes something. A page of another site cannot send the header. */
export const POST = { method: 'POST', headers: { 'X-NoKV-Console': '1' } };

/** The user of the last response. `mayAct` says whether `http.dataPages` allows data pages and actions in this browser, and `contents` which pages have any. */
export const visitor = { isKnown: false, user: '', mayAct: false, isSuperuser: false, maySetPassword: false, isSignedIn: false, contents: {} };

/** The secret of the sign-in. All tabs of this origin share it, unless the browser forbids storage. */
export const secret = {
  KEY: 'nokv.secret',
  ofTab: null,
  get() {
    try {
      return localStorage.getItem(this.KEY) ?? this.ofTab;
    } catch {
      return this.ofTab;
    }
  },
  set(value) {
    this.ofTab = null;
    try {
      if (value === null) {
        localStorage.removeItem(this.KEY);
      } else {
        localStorage.setItem(this.KEY, value);
      }
    } catch {
      this.ofTab = value;
    }
  },
};

/** What the server refused, in its words. */
export class Refusal extends Error {
  constructor(status, sentence) {
    super(sentence);
    this.status = status;
  }
}

/** Without user and password, which the address of the page may have. */
function address(name, query) {
  const url = new URL(`api/${name}`, location.origin + location.pathname);
  for (const [key, value] of Object.entries(query)) {
    if (value !== null && value !== undefined) {
      url.searchParams.set(key, value);
    }
  }
  return url;
}

/** Returns the response of a request, or throws the server's error. */
export async function request(name, query = {}, options = {}) {
  let response;
  try {
    response = await fetch(address(name, query), { ...options, headers: { ...options.headers, 'X-NoKV-Secret': secret.get() ?? 'none' } });
  } catch (error) {
    if (error.name === 'AbortError') {
      throw error;
    }
    throw new Refusal(0, 'The server is not responding.');
  }
  if (response.status === 401 && name !== 'sign-in') {
    dispatchEvent(new Event('unauthenticated'));
  } else if (response.headers.has('X-NoKV-Actions') && name !== 'sign-out') {
    const is = (header) => response.headers.get(`X-NoKV-${header}`) === 'true';
    Object.assign(visitor, {
      isKnown: true, user: response.headers.get('X-NoKV-User') ?? '', mayAct: is('Actions'), isSuperuser: is('Superuser'), maySetPassword: is('Own-Password'),
      isSignedIn: is('Signed-In'),
    });
    dispatchEvent(new Event('visitor'));
  }
  if (!response.ok) {
    throw new Refusal(response.status, (await response.text()).trim());
  }
  return response;
}

export async function ask(name, query, options) {
  return (await request(name, query, options)).json();
}

/** A box with a sentence. @param kind problem, warning or note */
export function notice(kind, title, ...more) {
  return el('div', { class: `notice ${kind}`, role: kind === 'problem' ? 'alert' : null },
    el('p', {}, el('strong', {}, title)), ...more);
}

/** Resolves when no link or button is pressed. Redraws wait for it, because a click is lost if its element is replaced before the release. */
export async function released() {
  while (document.querySelector('a:active, button:active') !== null) {
    await new Promise(requestAnimationFrame);
  }
}

/**
 * Draws an answer, and then anew as long as somebody looks at the page.
 *
 * @param millis between an answer and the next question
 * @param failed hears of refusals, and null when there is none any more
 */
export async function follow(name, millis, signal, draw, failed) {
  draw(await ask(name, {}, { signal }));
  const again = async () => {
    while (!signal.aborted) {
      await new Promise((done) => setTimeout(done, millis));
      if (signal.aborted || document.hidden) {
        continue;
      }
      try {
        const answer = await ask(name, {}, { signal });
        await released();
        draw(answer);
        failed(null);
      } catch (error) {
        if (!signal.aborted) {
          failed(error);
        }
      }
    }
  };
  again();
}

/** @param columns their titles; @param rows lists of texts and elements, the first of which names the row */
export function table(columns, rows) {
  return el('table', {},
    el('thead', {}, el('tr', {}, ...columns.map((title) => el('th', { scope: 'col' }, title)))),
    el('tbody', {}, ...rows.map(([name, ...cells]) => el('tr', {}, el('th', { scope: 'row' }, name), ...cells.map((cell) => el('td', {}, cell))))));
}

/** A bar with parts. @param parts kind and value of each */
export function meter(parts, total) {
  const element = el('div', { class: 'meter', 'aria-hidden': 'true' });
  for (const [kind, value] of parts) {
    const part = el('i', { class: kind });
    part.style.width = `${total > 0 ? Math.min(100, value / total * 100) : 0}%`;
    element.append(part);
  }
  return element;
}
