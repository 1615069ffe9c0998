-- Statements whose outcome differs from PostgreSQL's on purpose. Each line has NoKV's SQLSTATE or "accepted", a phrase with which the SQL reference
-- lists the difference, and the statements.

-- PostgreSQL accepts these.
0A000 | `rank` and its relatives with `WITHIN GROUP` | SELECT rank(5000) WITHIN GROUP (ORDER BY size), round(cume_dist(5000) WITHIN GROUP (ORDER BY size)::numeric, 3) FROM files
2201B | back references, lookahead | SELECT name FROM files WHERE name ~ '\mimg' AND name ~ '^(?!img_00)'
2201B | back references, lookahead | SELECT name FROM files WHERE name ~ '(\d)\1'
0A000 | an `EXCLUDE` other than | SELECT path, round(avg(size) OVER (ORDER BY path ROWS BETWEEN 2 PRECEDING AND 2 FOLLOWING EXCLUDE CURRENT ROW), 1) FROM files
42P10 | A list of column aliases that is shorter | SELECT a, v FROM t AS x(a)
42803 | An aggregate of an outer query in the `WHERE` | SELECT extension, (SELECT count(*) FROM files o WHERE o.size > max(f.size)) FROM files f GROUP BY extension
0A000 | an alias for `USING` | SELECT j.path FROM manifest JOIN files USING (path) AS j
42P01 | A `WITH` query that refers to a later one | WITH RECURSIVE a AS (SELECT * FROM b), b AS (SELECT 1 AS x) SELECT * FROM a
0A000 | a `*` that includes the tables of | DELETE FROM t USING manifest m WHERE m.size = t.k + 4 RETURNING *
0A000 | A subquery or window function in `RETURNING` | DELETE FROM t RETURNING k, (SELECT count(*) FROM files WHERE uid = k)
42703 | The column `ctid` | INSERT INTO t VALUES (4, 'd', 1); DELETE FROM t a USING t b WHERE a.ctid > b.ctid AND a.k % 2 = b.k % 2
0A000 | An index on an expression | CREATE INDEX ON manifest (lower(path))
0A000 | A partial index with other | CREATE INDEX ON manifest (size) WHERE length(path) > 0
0A000 | An index on an expression | CREATE INDEX ON manifest USING hash (path)
0A000 | `LOCK` of a view or a built-in table | LOCK TABLE files
0A000 | Values of range types | SELECT tstzrange(mtime, NULL) FROM files

-- PostgreSQL rejects these.
22P02 | `sum(name)` | SELECT sum(name) FROM files
42804 | `avg(mtime)` | SELECT avg(mtime) FROM files
accepted | `max(xattrs)` | SELECT max(xattrs) FROM files
42804 | `bool_and(size)` | SELECT bool_and(size) FROM files
accepted | `string_agg(size, ',')` | SELECT string_agg(size, ',') FROM files
accepted | `string_agg(name)` | SELECT string_agg(name) FROM files
accepted | `count(uid, gid)` | SELECT count(uid, gid) FROM files
accepted | `lower(size)` | SELECT lower(size) FROM files
22P02 | `size = name` | SELECT path FROM files WHERE size = name
accepted | `size LIKE '1%'` | SELECT path FROM files WHERE size LIKE '1%'
22P02 | `size IN (SELECT name ...)` | SELECT path FROM files WHERE size IN (SELECT name FROM files)
42804 | `size IN (SELECT uid, gid ...)` | SELECT path FROM files WHERE size IN (SELECT uid, gid FROM files)
42804 | `(SELECT uid, gid ...)` | SELECT (SELECT uid, gid FROM files LIMIT 1)
accepted | `SELECT uid ... UNION SELECT mtime ...` | SELECT uid FROM files UNION SELECT mtime FROM files
22003 | `mtime::int` | SELECT mtime::int FROM files
22P02 | `xattrs ->> 'user.score' > 1` | SELECT xattrs ->> 'user.score' > 1 FROM files
accepted | `round(size::float8, 2)` | SELECT round(size::float8, 2) FROM files
42804 | `VALUES (1), (1, 2)` | VALUES (1), (1, 2)
22023 | `LIMIT -1` | SELECT path FROM files LIMIT -1
22P02 | `SET n = v` | UPDATE t SET n = v
accepted | `SET n = row_number() OVER ()` | UPDATE t SET n = row_number() OVER ()
accepted | `UPDATE t SET t.n = 1` | UPDATE t SET t.n = 1
