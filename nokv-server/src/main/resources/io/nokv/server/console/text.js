// Numbers and names as people read them.

const SIZES = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const WHOLE = new Intl.NumberFormat('en');
const DATE = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
const CLOCK = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' });

/**
 * A name or another text of users, in which nothing is hidden: control characters and marks that turn the direction of what follows are shown as
 * escapes. Bytes that are no UTF-8 are escapes already. The joiners of Persian, Indic scripts and emoji stay.
 */
export function shown(text) {
  return text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cs}]/gu, (c) =>
    c === '\u200c' || c === '\u200d' ? c : `\\u${c.codePointAt(0).toString(16).padStart(4, '0')}`);
}

/** Returns a path for a text field, which would drop or hide some characters. They become the escapes of their bytes, which the server accepts. */
export function editable(path) {
  return path.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (c) =>
    [...new TextEncoder().encode(c)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join(''));
}

/** Returns a text like `shown`, but with its lines, for statements. */
export function shownLines(text) {
  return text.split(/\r?\n/).map((line) => shown(line.replaceAll('\t', '  '))).join('\n');
}

function digits(value) {
  return value >= 100 || Number.isInteger(value) ? Math.round(value).toString() : value.toFixed(value < 9.95 ? 1 : 0);
}

export function bytes(value) {
  let unit = 0;
  let amount = value;
  while (amount >= 1024 && unit < SIZES.length - 1) {
    amount /= 1024;
    unit++;
  }
  return `${digits(amount)}\u00a0${SIZES[unit]}`;
}

export function count(value, one, many) {
  return one ? `${WHOLE.format(value)} ${value === 1 ? one : many}` : WHOLE.format(value);
}

/** Seconds, from microseconds to days. */
export function time(seconds) {
  if (seconds === 0) {
    return '0\u00a0s';
  }
  if (seconds < 0.001) {
    return `${Math.round(seconds * 1e6)}\u00a0µs`;
  }
  if (seconds < 1) {
    return `${digits(seconds * 1e3)}\u00a0ms`;
  }
  if (seconds < 60) {
    return `${digits(seconds)}\u00a0s`;
  }
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) {
    return `${minutes}\u00a0min`;
  }
  if (minutes >= 2880) {
    return `${Math.floor(minutes / 1440)}\u00a0days`;
  }
  return `${Math.floor(minutes / 60)}\u00a0h${minutes % 60 === 0 ? '' : ` ${minutes % 60}\u00a0min`}`;
}

export function rate(value) {
  return `${value >= 100 ? WHOLE.format(Math.round(value)) : digits(value)}/s`;
}

export function percent(share) {
  return share > 0 && share < 0.01 ? '<1%' : `${Math.round(share * 100)}%`;
}

export function clock(millis) {
  return CLOCK.format(millis);
}

export function date(millis) {
  return DATE.format(millis);
}

/** Returns a 64-bit integer, which the server sends as text, with all of its digits. */
export function exact(integer) {
  return WHOLE.format(BigInt(integer));
}

/** Returns nanoseconds since 1970 as a time in UTC, without rounding. */
export function instant(nanos) {
  const fraction = (BigInt(nanos) % 1000000000n + 1000000000n) % 1000000000n;
  const seconds = new Date(Number((BigInt(nanos) - fraction) / 1000000n)).toISOString().slice(0, 19).replace('T', ' ');
  return `${seconds}${`.${fraction.toString().padStart(9, '0')}`.replace(/\.?0+$/, '')} UTC`;
}

/** Returns the type and mode of an inode as `ls -l` shows them. */
export function permissions({ type, mode }) {
  const kind = { DIRECTORY: 'd', SYMLINK: 'l', FIFO: 'p', SOCKET: 's', CHAR_DEVICE: 'c', BLOCK_DEVICE: 'b' }[type] ?? '-';
  return kind + [[6, 0o4000, 'Ss'], [3, 0o2000, 'Ss'], [0, 0o1000, 'Tt']].map(([shift, special, letters]) => {
    const bits = mode >> shift;
    return (bits & 4 ? 'r' : '-') + (bits & 2 ? 'w' : '-') + (mode & special ? letters : '-x')[bits & 1];
  }).join('');
}
