const { deepStrictEqual: equal, rejects } = require('node:assert');
const { run, cancelled, ENDLESS, TYPO, WRITTEN, MTIME_OF_B } = require('./steps');

let sql;
const rows = async (query) => [...await query.values()];
const insert = (sql, name) => sql`INSERT INTO entries (parent, name) VALUES (INODE_OF('/out'), ${name})`;

run({
  async connect() {
    const { default: postgres } = await import(require.resolve(process.argv[2]));
    sql = postgres({ max: 2 });
    equal(await rows(sql`SELECT current_user`), [['ada']]);
  },
  async pool() {
    const results = await Promise.all(['a', 'b', 'c'].map((name) => sql`SELECT size FROM entries WHERE name = ${name}`));
    equal(results.map(([row]) => row.size), ['1', '20', '300']);
  },
  async reflect() {
    const { columns, types } = await sql`SELECT name, mtime FROM entries WHERE size = ${1}`.describe();
    equal([columns.map((column) => column.type), types], [[1043, 1184], [20]]);
  },
  async read() {
    equal(await rows(sql`SELECT name, mode, mtime, name_bytes FROM entries
      WHERE size = ANY(${[20, 300]}) AND name IN ${sql(['a', 'b'])} AND mtime >= ${MTIME_OF_B}`), [['b', 384, MTIME_OF_B, Buffer.from('b')]]);
    equal(await rows(sql`SELECT array_agg(name ORDER BY name) FROM entries WHERE name = ANY(${['a', 'c']})`), [[['a', 'c']]]);
    const batches = [];
    for await (const batch of sql`SELECT name FROM entries WHERE parent = INODE_OF(${'/data'}) ORDER BY name`.cursor(2)) {
      batches.push(batch.map((row) => row.name));
    }
    equal(batches, [['a', 'b'], ['c']]);
  },
  async write() {
    const [{ parent }] = await sql`SELECT INODE_OF('/out') AS parent`;
    equal((await sql`INSERT INTO entries ${sql([{ parent, name: 'p', size: 1 }, { parent, name: 'q', size: 2 }])}`).count, 2);
    equal(await rows(sql`UPDATE entries SET ${sql({ mode: 256 })} WHERE name = ${'p'} RETURNING mode`), [[256]]);
    equal((await sql`DELETE FROM entries WHERE name = ${'q'}`).count, 1);
  },
  async savepoint() {
    await sql.begin(async (sql) => {
      await insert(sql, 'kept');
      await rejects(sql.savepoint(async (sql) => {
        await insert(sql, 'undone');
        await insert(sql, 'kept');
      }), { code: '23505' });
    });
    equal(await rows(sql.unsafe(WRITTEN)), [['kept'], ['p']]);
  },
  async typo() {
    await rejects(sql`SELECT nickname FROM entries WHERE size > ${1}`, { code: '42703' });
    await rejects(sql.unsafe(TYPO), { code: '42703' });
    equal(await rows(sql`SELECT 1`), [[1]]);
  },
  async cancel() {
    // The driver sends one cancel request per query.
    const query = sql.unsafe(ENDLESS).execute();
    equal((await cancelled(query, async () => query.cancel())).code, '57014');
    equal(await rows(sql`SELECT 1`), [[1]]);
  },
});
