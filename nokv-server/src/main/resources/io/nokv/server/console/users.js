// Users and roles, with their grants and memberships.

import { incomplete, name } from './controls.js';
import { action, actions, choice, field } from './dialog.js';
import { ask, el, POST, visitor } from './page.js';
import { identifier, literal, read, write } from './query.js';
import { shown } from './text.js';

const KINDS = [['LOGIN NOSUPERUSER', 'User'], ['LOGIN SUPERUSER', 'Superuser'], ['NOLOGIN NOSUPERUSER', 'Role (cannot log in)']];

function strong(text) {
  return el('b', {}, name(text));
}

function passwordFields(required) {
  const attributes = { type: 'password', autocomplete: 'new-password', required };
  return [field('password', 'Password', attributes, required ? null : 'Leave it empty for a role, or for a user who logs in with a token or a certificate.'),
    field('repeated', 'Repeat the password', attributes)];
}

function passwordOf({ password, repeated }) {
  if (password !== repeated) {
    throw new Error('The two passwords differ.');
  }
  return password;
}

function passwordClause(values) {
  return passwordOf(values) === '' ? '' : ` PASSWORD ${literal(values.password)}`;
}

/** Returns the keywords of a chosen kind. */
function kindClause(chosen) {
  return KINDS.find(([keywords]) => keywords === chosen)[0];
}

/** Returns the `act` of a dialog that runs the statement of `build` and reports `message`. */
function running(mount, build, message) {
  return async (values) => {
    await write(mount, build(values));
    return message;
  };
}

function create(mount, isFirst) {
  return action('Create user or role', null, () => ({
    title: 'Create a user or role',
    text: [isFirst ? 'The first user must be a superuser. Once it exists, every client and this console must log in.' : 'A new user or role has no grants.'],
    fields: [field('user', 'Name', { required: true, autocomplete: 'username' }), choice('kind', 'Kind', isFirst ? [KINDS[1]] : KINDS), ...passwordFields(isFirst)],
    confirm: 'Create',
    act: async (values) => {
      await write(mount, `CREATE USER ${identifier(values.user)} ${kindClause(values.kind)}${passwordClause(values)}`);
      return `Created ${values.user}.`;
    },
  }));
}

function isWithin(path, top) {
  return top === '/' || `${path}/`.startsWith(`${top}/`);
}

function placeOf(mount, path) {
  return path === '/' ? mount : `${mount}:${path}`;
}

function targetOf(mount, path) {
  return path === '/' ? `MOUNT ${identifier(mount)}` : `DIRECTORY ${literal(path)}`;
}

/** Gives read access, and takes the user's write access to the same place. Returns the paths below it in which the user still writes. */
async function grantRead(user, mount, path) {
  const [rows] = await read(mount, new AbortController().signal,
    `SELECT superuser, role, mount, privilege, CASE WHEN directory IS NULL THEN '/' ELSE PATH_OF(mount, directory) END AS path FROM USERS() WHERE user_name = ${literal(user)}`);
  if (rows.some((row) => row.superuser === 'YES')) {
    throw new Error(`${user} would still write there, as a superuser. Change the kind first.`);
  }
  const writable = rows.filter((row) => row.mount === mount && row.privilege === 'ALL' && row.path !== null);
  const wider = writable.find((row) => isWithin(path, row.path) && (row.path !== path || row.role !== null));
  if (wider !== undefined) {
    throw new Error(`${user} would still write there, through the grant on ${placeOf(mount, wider.path)}${wider.role === null ? '' : ` of the role ${wider.role}`}. Change that grant first.`);
  }
  const below = writable.filter((row) => row.path !== path && isWithin(row.path, path));
  if (writable.some((row) => row.path === path)) {
    // On a mount, REVOKE lowers the grants on its directories too.
    const kept = below.filter((row) => path === '/' && row.role === null).map((row) => `GRANT ALL ON ${targetOf(mount, row.path)} TO ${identifier(user)}`);
    await write(mount, [`REVOKE INSERT, UPDATE, DELETE ON ${targetOf(mount, path)} FROM ${identifier(user)}`, ...kept].join(';\n'));
  } else {
    await write(mount, `GRANT SELECT ON ${targetOf(mount, path)} TO ${identifier(user)}`);
  }
  return [...new Set(below.map((row) => row.path))].sort();
}

function grant(user, mounts) {
  return action('Grant', user, () => ({
    title: 'Grant access',
    text: ['Give ', strong(user), ' access to a mount, or to a directory and everything below it.'],
    fields: [choice('mount', 'Mount', mounts.map((mount) => [mount, shown(mount)])), field('path', 'Directory', { placeholder: 'The whole mount', pattern: '/.*', title: 'An absolute path' }),
      choice('privilege', 'Access', [['SELECT', 'Read'], ['ALL', 'Read and write']])],
    confirm: 'Grant',
    act: async ({ mount, path: typed, privilege }) => {
      const path = typed === '' ? '/'
        : (await read(mount, new AbortController().signal, `SELECT PATH_OF(${literal(mount)}, INODE_OF(${literal(typed)})) AS path`))[0][0].path ?? typed;
      if (privilege === 'ALL') {
        await write(mount, `GRANT ALL ON ${targetOf(mount, path)} TO ${identifier(user)}`);
        return `Granted ${user} read and write access to ${placeOf(mount, path)}.`;
      }
      const writable = (await grantRead(user, mount, path)).map((other) => placeOf(mount, other));
      return `Granted ${user} read access to ${placeOf(mount, path)}.${writable.length === 0 ? '' : ` ${user} can still write in ${writable.join(', ')}.`}`;
    },
  }));
}

function setPassword(user) {
  return action('Set password', user, () => ({
    title: 'Set a password', confirm: 'Set password',
    text: ['Replace the password of ', strong(user), '.', user === visitor.user ? ' You then have to sign in again.' : ''],
    // The hidden field tells a password manager whose password this is.
    fields: [el('input', { type: 'text', autocomplete: 'username', value: user, hidden: true }), ...passwordFields(true)],
    act: async (values) => {
      // A user without grants has no SQL session.
      await ask('password', { user }, { ...POST, body: passwordOf(values) });
      return `Set the password of ${user}.`;
    },
  }));
}

function userActions({ mount, mounts }, user, kind, roles) {
  if (!visitor.isSuperuser) {
    return user === visitor.user && visitor.maySetPassword ? actions(setPassword(user)) : null;
  }
  const id = identifier(user);
  return actions(mounts.length === 0 ? null : grant(user, mounts),
    roles.length === 0 ? null : action('Add to role', user, () => ({
      title: 'Add to a role', text: [strong(user), ' inherits the grants of the role.'], confirm: 'Add',
      fields: [choice('granted', 'Role', roles.map((role) => [role, shown(role)]))],
      act: running(mount, ({ granted }) => `GRANT ${identifier(granted)} TO ${id}`, `Added ${user} to the role.`),
    })),
    setPassword(user),
    action('Change kind', user, () => ({
      title: 'Change the kind', text: ['Choose whether ', strong(user), ' can log in, and is a superuser with all privileges.'], confirm: 'Change',
      fields: [choice('kind', 'Kind', KINDS, kind)],
      act: running(mount, (values) => `ALTER USER ${id} ${kindClause(values.kind)}`, `Changed ${user}.`),
    })),
    action('Drop', user, () => ({
      title: 'Drop a user or role', confirm: 'Drop', isDestructive: true,
      text: ['Drop ', strong(user), ' with all grants and access keys? Open connections lose their access. This cannot be undone.'],
      act: running(mount, () => `DROP USER ${id}`, `Dropped ${user}.`),
    })));
}

function grantItem(user, row) {
  const isMount = row.directory === null;
  const place = isMount ? row.mount : `${row.mount}:${row.path ?? `(inode ${row.directory})`}`;
  const target = () => (isMount ? `MOUNT ${identifier(row.mount)}` : `DIRECTORY ${literal(row.path ?? String(row.directory))}`);
  return el('li', {}, el('span', { class: row.privilege === 'ALL' ? 'badge write' : 'badge' }, row.privilege === 'ALL' ? 'read and write' : 'read'),
    el('span', { class: 'grow' }, isMount ? 'Mount ' : '', name(place), row.role === null ? null : el('span', { class: 'quiet' }, ' through ', name(row.role))),
    !visitor.isSuperuser || row.role !== null ? null : action('Revoke', `${place} from ${user}`, () => ({
      title: 'Revoke access', confirm: 'Revoke', isDestructive: true,
      text: ['Revoke the access of ', strong(user), ' to ', strong(place), '?', isMount ? ' This also revokes the grants on directories of this mount.' : ''],
      act: running(row.mount, () => `REVOKE ALL ON ${target()} FROM ${identifier(user)}`, `Revoked the access of ${user} to ${place}.`),
    })));
}

/** Returns a grant that gives no access, because the source has removed or replaced its directory. */
function suspendedItem({ mount, grantee, name: path }) {
  const place = `${mount}:${path}`;
  return el('li', {}, el('span', { class: 'badge removed' }, 'suspended'),
    el('span', { class: 'grow' }, name(place), el('span', { class: 'quiet' }, ' was removed or replaced in its source')),
    action('Resume', `the grants on ${place}`, () => ({
      title: 'Resume grants', confirm: 'Resume',
      text: ['Give all suspended grants at and below ', strong(place), ' to the directories that have those paths now? ', strong(grantee), ' can then read their files.'],
      act: running(mount, () => `SELECT resume_grants(${literal(path)})`, `Resumed the grants on ${place}.`),
    })));
}

function roleItem(mount, user, role) {
  return el('li', {}, el('span', { class: 'badge created' }, 'member'), el('span', { class: 'grow' }, 'Role ', name(role)),
    !visitor.isSuperuser ? null : action('Remove', `${user} from ${role}`, () => ({
      title: 'Remove from a role', text: ['Remove ', strong(user), ' from the role ', strong(role), '?'], confirm: 'Remove', isDestructive: true,
      act: running(mount, () => `REVOKE ${identifier(role)} FROM ${identifier(user)}`, `Removed ${user} from ${role}.`),
    })));
}

/** Returns the card of a user. `scope` has the `mount` of the SQL session, the `mounts` that can be granted, and the `suspended` grants. */
function card(scope, user, rows, memberOf, roles) {
  const [{ login, superuser, uid, gid }] = rows;
  const kind = login !== 'YES' ? KINDS[2] : KINDS[superuser === 'YES' ? 1 : 0];
  const items = [...memberOf.map((role) => roleItem(scope.mount, user, role)), ...rows.filter((row) => row.mount !== null).map((row) => grantItem(user, row)),
    ...scope.suspended.filter((row) => row.grantee === user).map(suspendedItem)];
  const facts = [login === 'YES' ? kind[1] : superuser === 'YES' ? 'Superuser (cannot log in)' : 'Role', uid === null ? null : `uid ${uid}, gid ${gid}`];
  return el('li', { class: 'card stack user', 'data-user': user },
    el('div', { class: 'tools' }, el('div', { class: 'summary grow' }, el('h2', {}, name(user)), el('span', { class: 'quiet' }, facts.filter((fact) => fact).join(', '))),
      userActions(scope, user, kind[0], roles.filter((role) => role !== user && !memberOf.includes(role)))),
    el('ul', { class: 'grants' }, ...items));
}

function groupBy(rows, column) {
  const groups = new Map();
  rows.forEach((row) => (groups.get(row[column]) ?? groups.set(row[column], []).get(row[column])).push(row));
  return groups;
}

export async function users(page, _, signal) {
  // A SQL session needs a mount that the user can see.
  const { mount = null } = await ask('mounts', { optional: 1 }, { signal });
  if (mount === null) {
    page.append(el('h1', {}, 'Users'), el('p', {}, 'You have no access to any mount. Ask an administrator for a grant.'),
      el('ul', { class: 'stack' }, card({ suspended: [] }, visitor.user, [{ login: 'YES', superuser: 'NO', uid: null, mount: null }], [], [])));
    return;
  }
  const [rows, members, mounts, suspended = []] = await read(mount, signal,
    'SELECT user_name, superuser, login, role, uid, gid, mount, directory, PATH_OF(mount, directory) AS path, privilege FROM USERS() ORDER BY user_name, mount, path NULLS FIRST',
    'SELECT u.rolname AS user_name, r.rolname AS role FROM pg_catalog.pg_auth_members m JOIN pg_catalog.pg_roles u ON u.oid = m.member'
      + ' JOIN pg_catalog.pg_roles r ON r.oid = m.roleid ORDER BY 2',
    "SELECT mount FROM nokv.mounts WHERE state = 'ACTIVE' ORDER BY mount",
    ...(visitor.isSuperuser ? ['SELECT mount, grantee, name FROM GRANTS() WHERE suspended ORDER BY mount, name'] : []));
  const all = [...groupBy(rows, 'user_name')];
  const memberships = groupBy(members, 'user_name');
  const roles = all.filter(([, [row]]) => row.login !== 'YES').map(([role]) => role);
  page.append(el('div', { class: 'tools' }, el('h1', { class: 'grow' }, 'Users'), visitor.isSuperuser ? create(mount, all.length === 0) : null),
    el('p', {}, all.length === 0 ? 'The database has no users, so every client has full access.' : 'Superusers manage users and grants. Other users see themselves and their roles, and can set their own password.'),
    el('div', { class: 'stack' }, incomplete(rows), el('ul', { class: 'stack' }, ...all.map(([user, own]) =>
      card({ mount, suspended, mounts: mounts.map((row) => row.mount) }, user, own, (memberships.get(user) ?? []).map((row) => row.role), roles)))));
}
