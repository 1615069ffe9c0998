// The quotas of a mount's directories, users and groups.

import { directoryAt, incomplete, listCard, mountChoice, name } from './controls.js';
import { action, actions, choice, field } from './dialog.js';
import { ask, el, meter, to, visitor } from './page.js';
import { integer, literal, read, write } from './query.js';
import { bytes, exact } from './text.js';

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const DIGITS = { inputmode: 'numeric', pattern: '[0-9]{1,19}', title: 'A whole number' };

/** Returns the fields for the limits. The size has the largest unit that shows it exactly. */
function limitFields({ limit_bytes: size = '0', limit_inodes: inodes = '0' } = {}) {
  const unit = size === '0' ? 3 : UNITS.findLastIndex((_, i) => BigInt(size) % 1024n ** BigInt(i) === 0n);
  return [el('div', { class: 'entries' }, field('size', 'Size limit', { ...DIGITS, placeholder: 'Unlimited', value: size === '0' ? null : BigInt(size) / 1024n ** BigInt(unit) }),
    choice('unit', 'Unit', UNITS.map((text, i) => [String(i), text]), String(unit))),
  field('inodes', 'Limit of files and directories', { ...DIGITS, placeholder: 'Unlimited', value: inodes === '0' ? null : inodes })];
}

function limits({ size, unit, inodes }) {
  const values = [BigInt(size) * 1024n ** BigInt(unit), BigInt(inodes)];
  if (values.every((value) => value === 0n)) {
    throw new Error('Enter at least one limit.');
  }
  if (values.some((value) => value >= 1n << 63n)) {
    throw new Error('The limit is too large. It must be below 8,192 PiB.');
  }
  return values;
}

function addForDirectory(mount) {
  return action('Add directory quota', null, () => ({
    title: 'Add a directory quota',
    text: ['Writes below the directory fail once they would exceed a limit. A quota on / covers the whole mount.'],
    fields: [field('path', 'Directory', { required: true, placeholder: '/datasets' }), ...limitFields()],
    confirm: 'Set quota',
    act: async (values) => {
      const directory = await directoryAt(mount, values.path);
      await write(mount, `INSERT INTO nokv.quotas (scope, limit_bytes, limit_inodes) VALUES (${integer(directory.stat.inode)}, ${limits(values).join(', ')})`);
      return `Set the quota of ${directory.path}.`;
    },
  }));
}

function addForOwner(mount) {
  return action('Add owner quota', null, () => ({
    title: 'Add a quota for a uid or gid',
    text: ['The quota covers everything that the uid or gid owns in the mount ', el('b', {}, name(mount)), '.'],
    fields: [el('div', { class: 'entries' }, field('number', 'Owner', { ...DIGITS, required: true }), choice('owner', 'Kind', [['USER', 'uid'], ['GROUP', 'gid']])),
      ...limitFields()],
    confirm: 'Set quota',
    act: async (values) => {
      await write(mount, 'INSERT INTO nokv.owner_quotas (owner, id, limit_bytes, limit_inodes)'
        + ` VALUES (${literal(values.owner)}, ${integer(values.number)}, ${limits(values).join(', ')})`);
      return `Set the quota of ${values.owner === 'USER' ? 'uid' : 'gid'} ${values.number}.`;
    },
  }));
}

function usage(used, limit, format) {
  const isFull = limit !== '0' && BigInt(used) >= BigInt(limit);
  return el('div', { class: 'amount' }, el('span', { class: isFull ? 'tight' : null }, `${format(used)} of ${limit === '0' ? 'unlimited' : format(limit)}`),
    limit === '0' ? null : meter([['own', Number(used)]], Number(limit)));
}

/** Returns the cells after the first. `condition` selects the quota in `table`. */
function cells(mount, quota, subject, table, condition) {
  const strong = () => el('b', {}, name(subject));
  return [usage(quota.used_bytes, quota.limit_bytes, (value) => bytes(Number(value))), usage(quota.used_inodes, quota.limit_inodes, exact), !visitor.isSuperuser ? null : actions(
    action('Change', subject, () => ({
      title: 'Change a quota', text: ['Set new limits for ', strong(), '. A limit below the usage deletes nothing, but prevents growth.'],
      fields: limitFields(quota), confirm: 'Set quota',
      act: async (values) => {
        const [size, inodes] = limits(values);
        await write(mount, `UPDATE nokv.${table} SET limit_bytes = ${size}, limit_inodes = ${inodes} WHERE ${condition}`);
        return `Changed the quota of ${subject}.`;
      },
    })),
    action('Remove', subject, () => ({
      title: 'Remove a quota', text: ['Remove the limits of ', strong(), '?'], confirm: 'Remove', isDestructive: true,
      act: async () => {
        await write(mount, `DELETE FROM nokv.${table} WHERE ${condition}`);
        return `Removed the quota of ${subject}.`;
      },
    })))];
}

export async function quotas(page, query, signal) {
  const mounts = await ask('mounts', { mount: query.get('mount') }, { signal });
  const { mount } = mounts;
  const amounts = 'limit_bytes, limit_inodes, used_bytes, used_inodes';
  const [directories, owners] = await read(mount, signal, `SELECT scope, PATH_OF(mount, scope) AS path, ${amounts} FROM nokv.quotas ORDER BY 2`,
    `SELECT owner, id, ${amounts} FROM nokv.owner_quotas ORDER BY owner DESC, id`);
  const columns = (first) => [[first, 'long'], ['Size', 'usage'], ['Files and directories', 'usage'], ['Actions', 'number usage']];
  page.append(el('div', { class: 'tools' }, el('h1', { class: 'grow' }, 'Quotas'), mountChoice('quotas', mounts),
    ...(visitor.isSuperuser ? [addForDirectory(mount), addForOwner(mount)] : [])),
    listCard('Directories', 'No directory has a quota.', columns('Directory'), directories.map((quota) => [
      quota.path === null ? `inode ${quota.scope}` : el('a', { href: to('files', { mount, path: quota.path }) }, name(quota.path)),
      ...cells(mount, quota, quota.path ?? `inode ${quota.scope}`, 'quotas', `scope = ${integer(quota.scope)}`)]), incomplete(directories)),
    listCard('Owners', 'No uid or gid has a quota.', columns('Owner'), owners.map((quota) => {
      const subject = `${quota.owner === 'USER' ? 'uid' : 'gid'} ${quota.id}`;
      return [subject, ...cells(mount, quota, subject, 'owner_quotas', `owner = ${literal(quota.owner)} AND id = ${integer(quota.id)}`)];
    }), incomplete(owners)));
}
