const { deepStrictEqual: equal, rejects } = require('node:assert');
const { Client, Pool } = require('pg');
const Cursor = require('pg-cursor');
const { run, cancelled, ENDLESS, TYPO, WRITTEN, MTIME_OF_B } = require('./steps');

const client = new Client();
const pool = new Pool({ max: 2 });
const rows = async (text, values) => (await client.query({ text, values, rowMode: 'array' })).rows;
const insert = (name) => client.query("INSERT INTO entries (parent, name) VALUES (INODE_OF('/out'), $1)", [name]);

run({
  async connect() {
    await client.connect();
    equal(await rows('SELECT current_user, pg_backend_pid()'), [['ada', client.processID]]);
  },
  async pool() {
    const results = await Promise.all(['a', 'b', 'c'].map((name) =>
      pool.query({ name: 'size', text: 'SELECT size FROM entries WHERE name = $1', values: [name] })));
    equal(results.map((result) => result.rows[0].size), ['1', '20', '300']);
  },
  async reflect() {
    equal(await rows('SELECT column_name, data_type FROM information_schema.columns'
      + ' WHERE table_schema = $1 AND table_name = $2 AND ordinal_position = $3', ['nokv', 'dentries', 2]), [['parent', 'bigint']]);
  },
  async read() {
    equal(await rows('SELECT name, mode, mtime, name_bytes FROM entries WHERE size > $1 AND name = ANY($2) AND mtime >= $3',
      [1, ['a', 'b'], MTIME_OF_B]), [['b', 384, MTIME_OF_B, Buffer.from('b')]]);
    const cursor = client.query(new Cursor('SELECT name FROM entries WHERE parent = INODE_OF($1) ORDER BY name', ['/data']));
    equal([await cursor.read(2), await cursor.read(2)], [[{ name: 'a' }, { name: 'b' }], [{ name: 'c' }]]);
    await cursor.close();
    const abandoned = client.query(new Cursor('SELECT * FROM generate_series(1, 1000)'));
    equal((await abandoned.read(3)).length, 3);
    await abandoned.close();
  },
  async write() {
    equal((await insert('p')).rowCount, 1);
    equal(await rows('UPDATE entries SET mode = $1 WHERE name = $2 RETURNING mode', [256, 'p']), [[256]]);
  },
  async savepoint() {
    await client.query('BEGIN');
    await insert('kept');
    await client.query('SAVEPOINT s');
    await insert('undone');
    await rejects(insert('kept'), { code: '23505' });
    await client.query('ROLLBACK TO SAVEPOINT s; COMMIT');
    equal(await rows(WRITTEN), [['kept'], ['p']]);
  },
  async typo() {
    await rejects(rows(TYPO), { code: '42703' });
    await rejects(client.query(new Cursor(TYPO)).read(1), { code: '42703' });
    equal(await rows('SELECT 1'), [[1]]);
  },
  async cancel() {
    equal((await cancelled(rows(ENDLESS), () => pool.query('SELECT pg_cancel_backend($1)', [client.processID]))).code, '57014');
    equal(await rows('SELECT 1'), [[1]]);
  },
});
