// Support for the Node.js client tests. The server's address and the user are in the PG* environment variables.
const { setTimeout } = require('node:timers/promises');

exports.ENDLESS = 'SELECT count(*) FROM generate_series(1, 1000000000000000)';
exports.TYPO = 'SELECT nickname FROM entries';
exports.WRITTEN = "SELECT name FROM entries WHERE parent = INODE_OF('/out') ORDER BY name";
exports.MTIME_OF_B = new Date('2026-02-02T12:30:00Z');

// Runs the steps in order, prints the name and the outcome of each, and exits.
exports.run = async (steps) => {
  for (const [name, step] of Object.entries(steps)) {
    await step().then(() => console.log(name, 'ok'), (error) => console.log(name, 'FAILED\n' + error.stack));
  }
  process.exit();
};

// Calls cancel until the query fails, because a request that arrives before the statement has no effect. Returns the error.
exports.cancelled = async (query, cancel) => {
  const outcome = query.then(() => new Error('the query was not cancelled'), (error) => error);
  let error;
  while (!(error = await Promise.race([outcome, setTimeout(50)]))) {
    await cancel();
  }
  return error;
};
