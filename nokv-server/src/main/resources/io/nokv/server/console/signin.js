// The sign-in form, and signing out.

import { field } from './dialog.js';
import { ask, el, notice, POST, secret } from './page.js';
import { shown } from './text.js';

/** Exchanges a password for a secret. The browser does not cache a password that a script sends. */
export async function signIn(user, password) {
  secret.set(null);
  const encoded = btoa(String.fromCodePoint(...new TextEncoder().encode(`${user}:${password}`)));
  secret.set((await ask('sign-in', {}, { ...POST, headers: { ...POST.headers, Authorization: `Basic ${encoded}` } })).secret);
}

/** Ends the sign-in at the server, and removes what the tab holds of the user. Fails, and changes nothing, if the server does not confirm. */
export async function signOut() {
  await ask('sign-out', {}, POST);
  secret.set(null);
  restart();
}

/** Reloads the page without the SQL history and the text of the editor. */
export function restart() {
  try {
    sessionStorage.clear();
  } catch {
    // The browser forbids storage, so there is no history.
  }
  location.reload();
}

/** Returns the form. `hasEnded` says that the user was signed in before, and `done` is called after a sign-in. */
export function signInForm(hasEnded, done) {
  const errors = el('div', { class: 'errors' });
  return el('form', {
    class: 'card stack sign-in',
    onsubmit: async (event) => {
      event.preventDefault();
      const { user, password } = Object.fromEntries(new FormData(event.target));
      errors.replaceChildren();
      try {
        await signIn(user, password);
        done();
      } catch (error) {
        errors.replaceChildren(notice('problem', shown(error.message)));
      }
    },
  }, el('h1', {}, 'Sign in'), hasEnded ? el('p', {}, 'Your sign-in has ended.') : null,
  field('user', 'User', { required: true, autocomplete: 'username', 'data-focus': true }),
  field('password', 'Password', { type: 'password', required: true, autocomplete: 'current-password' }, 'To use a token, enter it as the password of the user “token”.'),
  errors, el('button', { type: 'submit', class: 'primary' }, 'Sign in'));
}
