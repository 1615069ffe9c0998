const { deepStrictEqual: equal, rejects } = require('node:assert');
const knex = require('knex')({ client: 'pg', connection: {}, pool: { min: 0, max: 2 } });
const { run, ENDLESS, MTIME_OF_B } = require('./steps');

const inodeOf = (path) => knex.raw('INODE_OF(?)', [path]);
const insert = (on, name) => on('entries').insert({ parent: inodeOf('/out'), name });
const written = () => knex('entries').where('parent', inodeOf('/out')).orderBy('name').pluck('name');

run({
  async connect() {
    equal((await knex.raw('SELECT current_user')).rows, [{ current_user: 'ada' }]);
  },
  async pool() {
    const results = await Promise.all(['a', 'b', 'c'].map((name) => knex('entries').first('size').where({ name })));
    equal(results.map((row) => row.size), ['1', '20', '300']);
  },
  async reflect() {
    const builtIn = () => knex.schema.withSchema('nokv');
    equal([await builtIn().hasTable('entries'), await builtIn().hasTable('no_such_table')], [true, false]);
    equal([await builtIn().hasColumn('entries', 'size'), await builtIn().hasColumn('entries', 'nickname')], [true, false]);
    equal((await knex('dentries').withSchema('nokv').columnInfo()).name, { type: 'character varying', maxLength: 1020, nullable: false, defaultValue: null });
  },
  async read() {
    equal(await knex('entries').select('name', 'mtime').where('size', '>', 1).whereIn('name', ['a', 'b']).whereILike('name', 'B%')
      .where('mtime', '>=', MTIME_OF_B).limit(5).offset(0), [{ name: 'b', mtime: MTIME_OF_B }]);
    equal(await knex('entries').select('type').count().sum('size').where('parent', inodeOf('/data')).groupBy('type'),
      [{ type: 'FILE', count: '3', sum: '321' }]);
  },
  async write() {
    equal(await insert(knex, 'p').returning('name'), [{ name: 'p' }]);
    await insert(knex, 'q');
    equal(await knex('entries').where({ name: 'p' }).increment('size', 7), 1);
    equal(await knex('entries').where({ name: 'q' }).del(), 1);
  },
  async savepoint() {
    await knex.transaction(async (outer) => {
      await insert(outer, 'kept');
      await rejects(outer.transaction(async (inner) => {
        await insert(inner, 'undone');
        await insert(inner, 'kept');
      }), { code: '23505' });
    });
    equal(await written(), ['kept', 'p']);
  },
  async typo() {
    await rejects(knex('entries').select('nickname'), { code: '42703' });
  },
  async cancel() {
    await rejects(knex.raw(ENDLESS).timeout(300, { cancel: true }), /Defined query timeout of 300ms exceeded/);
    equal(await written(), ['kept', 'p']);
  },
});
