-- Sizes and counts.
SELECT extension, count(*), pg_size_pretty(sum(size)), pg_size_pretty(avg(size)::bigint) FROM files WHERE type = 'FILE' GROUP BY 1 ORDER BY sum(size) DESC
SELECT extension, round(100.0 * sum(size) / sum(sum(size)) OVER (), 1) AS pct FROM files WHERE type = 'FILE' GROUP BY extension
SELECT width_bucket(size, 0, 25000, 5) AS b, count(*), repeat('#', count(*)::int) FROM files GROUP BY b ORDER BY b
SELECT width_bucket(size, ARRAY[1000, 10000, 20000]::bigint[]), count(*) FROM files GROUP BY 1
SELECT floor(log(2, greatest(size, 1)))::int AS bits, count(*) FROM files GROUP BY 1
SELECT floor(log10(size + 1)), count(*) FROM files GROUP BY 1
SELECT round(corr(size, uid)::numeric, 4), round(covar_pop(size, uid)::numeric, 2), round(covar_samp(size, uid)::numeric, 2) FROM files
SELECT round(regr_slope(size, uid)::numeric, 3), round(regr_intercept(size, uid)::numeric, 3), round(regr_r2(size, uid)::numeric, 5), regr_count(size, uid) FROM files
SELECT round(stddev(size), 2), round(variance(size)), any_value(type) IS NOT NULL, bit_or(mode), every(size >= 0) FROM files
SELECT coalesce(extension, 'total'), uid, sum(size), grouping(extension, uid) FROM files GROUP BY ROLLUP (extension, uid)
SELECT count(*) FILTER (WHERE size = 0), count(*) FILTER (WHERE xattrs ? 'user.label'), sum((size > 5000)::int), avg((uid = 1)::int)::numeric(4, 3) FROM files
SELECT to_char(sum(size), 'FM999,999,999'), to_char(avg(size) / 1024, '990.99'), (sum(size) / 1024 ^ 2)::numeric(10, 2) FROM files
SELECT size, array_agg(path ORDER BY path) FROM files WHERE type = 'FILE' GROUP BY size / 2, size HAVING count(*) >= 1
SELECT (array_agg(name ORDER BY size DESC, name))[1:3], max(ARRAY[size, uid]) FROM files
SELECT sum(DISTINCT size), count(DISTINCT uid), string_agg(DISTINCT extension, ',' ORDER BY extension) FROM files
SELECT string_agg(DISTINCT extension, ',') FROM files
SELECT string_agg(uid::text, '|' ORDER BY uid DESC), md5(string_agg(path || size, E'\n' ORDER BY path)) FROM files
SELECT f.path, f.size, count(m.path) FROM files f LEFT JOIN manifest m USING (path) GROUP BY f.path, f.size
SELECT t.k, t.v, count(*) FROM t JOIN files ON uid = k GROUP BY t.k
SELECT count(f.*), count(m.*) FROM files f LEFT JOIN manifest m ON m.path = f.path
SELECT count(m) FROM files f LEFT JOIN manifest m ON m.path = f.path
SELECT max(size) - min(size), div(sum(size), 7), gcd(12, 18), max(name), min(mtime) FROM files
SELECT uid, gid, count(*) FROM files GROUP BY (uid, gid)
SELECT path FROM files ORDER BY (uid, size, path)
SELECT bool_or(size > 0), count(*) > 3 FROM files HAVING count(*) > 1
-- Paths and text.
SELECT split_part(path, '/', 3) AS split, split_part(name, '.', -1), count(*) FROM files GROUP BY 1, 2
SELECT regexp_replace(path, '/[^/]+$', '') AS dir, sum(size) FROM files GROUP BY dir
SELECT substring(name FROM '\d+')::int, substring(name FROM 5 FOR 3), left(name, -4), right(name, 3), reverse(name) FROM files WHERE type = 'FILE'
SELECT (regexp_match(name, '^(\w+)_(\d+)\.(\w+)$'))[2], regexp_count(path, '/'), regexp_substr(name, '\d+'), regexp_instr(name, '\d'), regexp_like(name, 'JPG', 'i') FROM files
SELECT m[1] FROM files, regexp_matches(name, '(\d)', 'g') AS m WHERE uid = 1
SELECT regexp_split_to_table(path, '/') FROM files WHERE name = 'img_000.jpg'
SELECT part, n FROM files, string_to_table(path, '/') WITH ORDINALITY AS p(part, n) WHERE name = 'img_000.jpg'
SELECT array_to_string((string_to_array(path, '/'))[1:3], '/'), count(*) FROM files GROUP BY 1
SELECT trim_array(string_to_array(path, '/'), 1), cardinality(string_to_array(trim(LEADING '/' FROM path), '/')) FROM files WHERE uid = 3
SELECT count(*) FROM files WHERE starts_with(path, '/d/val') OR path ^@ '/out' OR name SIMILAR TO '%(1|2).png' OR name !~* 'IMG'
SELECT count(*) FROM files WHERE name ILIKE ANY (ARRAY['%.JPG', '%.PNG']) AND NOT extension = ANY ('{png}')
SELECT count(*) FROM files WHERE name LIKE 'img\_00%' AND name NOT LIKE '%!_001%' ESCAPE '!'
SELECT format('%s has %s bytes', name, size), format('shard-%s.tar', lpad((uid % 8)::text, 5, '0')), concat_ws('/', uid, NULL, gid), initcap(name) FROM files
SELECT translate(name, '_.', '--'), overlay(name PLACING 'X' FROM 1 FOR 3), position('.' IN name), strpos(path, 'val'), btrim(path, '/'), octet_length(name), ascii(name), chr(65) FROM files
SELECT md5(path), encode(sha256(path::bytea), 'hex'), encode(convert_to(name, 'UTF8'), 'base64') FROM files WHERE uid = 1
SELECT ('x' || substr(md5(path), 1, 8))::bit(32)::int % 10 FROM files
SELECT abs(hashtext(path)) % 4, get_byte(decode(md5(path), 'hex'), 0) % 10, to_hex(size), mode & 64, mode >> 6 FROM files
SELECT to_oct(mode), to_bin(uid) FROM files WHERE uid = 1
SELECT length(gen_random_uuid()::text), count(DISTINCT gen_random_uuid()) FROM t
SELECT name || ':' || size, 'n' || uid, name COLLATE "C", num_nonnulls(name, NULL), num_nulls(NULL, 1) FROM files
SELECT regexp_replace(name, '^(\w+)\.(\w+)$', '\2/\1'), regexp_replace(path, '[aeiou]', '', 'gi'), replace(path, '/d/', 's3://b/') FROM files
-- Attributes and JSON.
SELECT xattrs ->> 'user.label' AS label, count(*), round(avg((xattrs ->> 'user.score')::numeric), 2) FROM files GROUP BY label ORDER BY label NULLS FIRST
SELECT key, count(*) FROM files, jsonb_each_text(xattrs) GROUP BY key
SELECT DISTINCT jsonb_object_keys(xattrs) FROM files
SELECT count(*) FROM files WHERE xattrs @> '{"user.label": "cat"}' OR xattrs ?| ARRAY['a', 'b'] OR xattrs ?& ARRAY['user.score', 'x'] OR xattrs = '{}'
SELECT xattrs['user.label'], xattrs #>> '{user.label}', jsonb_typeof(xattrs -> 'user.score'), jsonb_extract_path_text(xattrs, 'user.score') FROM files
SELECT jsonb_agg(jsonb_build_object('p', path, 's', size) ORDER BY path), jsonb_object_agg(name, size) FROM files WHERE uid = 1
SELECT json_agg(s) FROM (SELECT name, size FROM files WHERE uid = 1 ORDER BY name) s
SELECT row_to_json(t), to_jsonb(t) - 'n', to_json(t.*) FROM t
SELECT jsonb_pretty(xattrs), jsonb_strip_nulls(jsonb_build_object('a', NULL, 'b', size)), jsonb_array_length('[1, 2]') FROM files WHERE uid = 1
UPDATE files SET xattrs = jsonb_set(xattrs, '{user.split}', to_jsonb(split_part(path, '/', 3))) WHERE type = 'FILE'; SELECT xattrs FROM files
UPDATE files SET xattrs = xattrs - 'user.score' || jsonb_build_object('user.n', size::text) WHERE xattrs ? 'user.score' RETURNING xattrs
UPDATE files SET xattrs['user.seen'] = '"yes"' WHERE uid = 1 RETURNING xattrs
SELECT r.* FROM jsonb_to_recordset('[{"path": "/a", "size": 1}, {"path": "/b"}]') AS r(path text, size bigint)
SELECT r."user.label" FROM files, jsonb_to_record(xattrs) AS r("user.label" text)
SELECT e ->> 'p', n FROM jsonb_array_elements('[{"p": "/a"}, {"p": "/b"}]') WITH ORDINALITY AS a(e, n)
SELECT count(*) FROM files WHERE xattrs ->> 'user.score' IS JSON
SELECT jsonb_object(ARRAY['a', 'b'], ARRAY['1', '2']), array_to_json(array_agg(k ORDER BY k)) FROM t
SELECT (jsonb_each_text(xattrs)).key FROM files WHERE uid = 1
-- Time.
SELECT date_trunc('week', mtime)::date, mtime::date, extract(isodow FROM mtime), to_char(mtime, 'YYYY-MM'), count(*) FROM files GROUP BY 1, 2, 3, 4
SELECT d::date, count(f.path) FROM generate_series(DATE '2026-01-01', DATE '2026-01-10', INTERVAL '1 day') d LEFT JOIN files f ON f.mtime::date = d::date GROUP BY d ORDER BY d
SELECT date_bin('7 days', mtime, '2026-01-01'), count(*) FROM files GROUP BY 1
SELECT max(mtime) - min(mtime), extract(epoch FROM max(mtime) - min(mtime))::bigint, justify_interval(max(mtime) - min(mtime)), age(max(mtime), min(mtime)) FROM files
SELECT count(*) FROM files WHERE mtime < now() + INTERVAL '100 years' AND mtime >= current_date - 100000 AND mtime BETWEEN '2026-01-05' AND '2026-01-20'
SELECT to_timestamp(1767225600), make_date(2026, 1, 2), make_interval(days => 3), make_timestamptz(2026, 1, 2, 3, 4, 5), to_date('20260102', 'YYYYMMDD'), date_part('doy', mtime), date(mtime) FROM files WHERE uid = 1
SELECT mtime AT TIME ZONE 'America/New_York', date_trunc('day', mtime, 'Asia/Tokyo'), timezone('UTC', mtime) FROM files WHERE uid = 1
SELECT count(*) FROM files WHERE (mtime, INTERVAL '1 day') OVERLAPS (TIMESTAMPTZ '2026-01-05', TIMESTAMPTZ '2026-01-09')
SELECT avg(mtime - TIMESTAMPTZ '2026-01-01'), to_timestamp(avg(extract(epoch FROM mtime)))::date FROM files WHERE uid = 1
-- Windows.
SELECT path, sum(size) OVER (ORDER BY path) / 50000 AS shard FROM files
SELECT * FROM (SELECT path, row_number() OVER (PARTITION BY extension ORDER BY size DESC, path) AS n FROM files) s WHERE n <= 2
SELECT path, ntile(3) OVER w, percent_rank() OVER w, cume_dist() OVER w, lag(size, 2, 0::bigint) OVER w, first_value(name) OVER w FROM files WINDOW w AS (PARTITION BY uid ORDER BY path)
SELECT path, lag(size, 1, 0) OVER (ORDER BY path), mtime - lag(mtime) OVER (ORDER BY mtime, path) FROM files
SELECT min(i), max(i) FROM (SELECT i, i - row_number() OVER (ORDER BY i) AS run FROM (SELECT substring(name, '\d+')::int AS i FROM files WHERE path LIKE '/d/train/%') n) r GROUP BY run
SELECT DISTINCT uid, count(*) OVER (PARTITION BY uid), last_value(name) OVER (PARTITION BY uid ORDER BY name ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING) FROM files
SELECT uid, rank() OVER (ORDER BY sum(size) DESC) FROM files GROUP BY uid ORDER BY rank() OVER (ORDER BY count(*)), uid
-- Joins, subqueries and limits.
SELECT DISTINCT ON (extension) extension, path FROM files ORDER BY extension, size DESC, path
SELECT path FROM manifest EXCEPT SELECT path FROM files
SELECT coalesce(f.path, m.path), CASE WHEN f.path IS NULL THEN 'missing' WHEN m.path IS NULL THEN 'extra' WHEN f.size IS DISTINCT FROM m.size THEN 'differs' END FROM files f FULL JOIN manifest m ON f.path = m.path
SELECT f.path FROM files f LEFT JOIN manifest m ON m.path = f.path WHERE m IS NULL
WITH j AS (SELECT * FROM t a JOIN t b ON a.k = b.k + 1) SELECT count(*) FROM j
SELECT count(*) FROM (SELECT * FROM t a JOIN t b ON a.k = b.k + 1) j
SELECT count(*) FROM (SELECT uid FROM files GROUP BY uid)
SELECT u.uid, f.name FROM (SELECT DISTINCT uid FROM files) u CROSS JOIN LATERAL (SELECT name FROM files WHERE uid = u.uid ORDER BY size DESC, name LIMIT 2) f
SELECT path FROM files ORDER BY path LIMIT (SELECT count(*) / 5 FROM files)
SELECT path FROM files ORDER BY path OFFSET (SELECT count(*) / 2 FROM files) LIMIT 1
SELECT uid FROM files ORDER BY uid DESC FETCH FIRST 2 ROWS WITH TIES
SELECT path FROM files WHERE (uid, size) IN (SELECT uid, max(size) FROM files GROUP BY uid)
SELECT path FROM files WHERE (size, path) > (9000, '/d') ORDER BY size, path LIMIT 5
SELECT path FROM files f WHERE size > ALL (SELECT size FROM files o WHERE o.uid = f.uid AND o.path <> f.path)
SELECT path FROM files WHERE path = ANY (ARRAY(SELECT path FROM manifest)) OR size IN (VALUES (7000), (3001))
SELECT path FROM files f WHERE extension = 'jpg' AND NOT EXISTS (SELECT FROM files s WHERE s.path = regexp_replace(f.path, '\.jpg$', '.json'))
SELECT uid, (SELECT count(*) FROM t WHERE k <= f.uid), (SELECT name FROM files WHERE uid = f.uid ORDER BY size DESC, name LIMIT 1) FROM files f GROUP BY uid
SELECT uid FROM files f GROUP BY uid HAVING sum(size) > (SELECT sum(size) / 5 FROM files)
SELECT d.path, sum(f.size) FROM files d JOIN files f ON f.path LIKE d.path || '/%' WHERE d.type = 'DIRECTORY' GROUP BY d.path
SELECT i FROM generate_series(0, 30) i WHERE format('img_%s', to_char(i, 'FM000')) NOT IN (SELECT split_part(name, '.', 1) FROM files)
SELECT p, size FROM unnest(ARRAY['/d/val/img_004.png', '/nope']) WITH ORDINALITY u(p, n) LEFT JOIN files ON path = p ORDER BY n
SELECT j.k FROM (t JOIN manifest ON k = size + 1) AS j
SELECT * FROM t NATURAL JOIN (SELECT 1 AS k, 2 AS z) s
WITH RECURSIVE up(p) AS (SELECT '/d/val/img_000.jpg' UNION SELECT regexp_replace(p, '/[^/]*$', '') FROM up WHERE p <> '') SELECT * FROM up
WITH RECURSIVE w AS (SELECT 1 AS n, ARRAY[1] AS seen UNION ALL SELECT n + 1, seen || (n + 1) FROM w WHERE n < 4) SELECT * FROM w
(SELECT 'big', path FROM files ORDER BY size DESC, path LIMIT 2) UNION ALL (SELECT 'small', path FROM files ORDER BY size, path LIMIT 2)
SELECT path, size FROM files UNION ALL SELECT 'total', sum(size) FROM files UNION ALL SELECT NULL, NULL
SELECT name AS size, size AS name FROM files ORDER BY size
SELECT uid, uid FROM files ORDER BY uid
SELECT k FROM t ORDER BY v IS NULL, array_position(ARRAY['b', 'a'], v), NULL::int
SELECT k, v, n FROM t, LATERAL (VALUES ('k', k), ('n', n)) AS u(what, value) WHERE value > 2
SELECT count(*) FROM files WHERE (size > 0) IS NOT TRUE OR uid NOTNULL AND size BETWEEN SYMMETRIC 9000 AND 10
SELECT 1 WHERE EXISTS (SELECT 1 FROM files LIMIT 0) OR 'a' IN ('a', NULL)
SELECT CASE uid WHEN 1 THEN NULL END, CASE WHEN size > 0 THEN 1.5 ELSE 0 END, nullif(size, 0), size::float8 / nullif(uid, 0) FROM files
SELECT array_agg(DISTINCT e) FROM files, unnest(string_to_array(name, '.')) e WHERE uid = 1
SELECT count(*) <= 28 FROM files TABLESAMPLE BERNOULLI (50) REPEATABLE (1)
SELECT generate_series(1, k), v FROM t ORDER BY 2, 1
SELECT 1_000, 0x10, 1e3::int, 10 % 3, 2 ^ 10, |/ 16, @ -3, 5::numeric / 2, round(2.5), trunc(2.789, 1), ceil(10 / 3.0), sign(-1), 1024 * 1024 * 1024::bigint
-- Changes.
UPDATE files f SET size = m.size FROM manifest m WHERE m.path = f.path RETURNING f.path, m.size
UPDATE t SET n = t.n + 1 FROM t AS old WHERE old.k = t.k RETURNING t.k, old.n, t.n
UPDATE t SET (v, n) = (SELECT max(name), count(*) FROM files WHERE uid = k); TABLE t
UPDATE t SET n = (SELECT sum(size) FROM files WHERE uid = t.k), v = DEFAULT; TABLE t
UPDATE t SET n = n * 1.26, v = k; TABLE t
UPDATE files SET path = replace(path, '/d/val/', '/out/') WHERE path LIKE '/d/val/%'; SELECT path FROM files
UPDATE files SET mode = mode & ~146, mtime = mtime + INTERVAL '1 day' WHERE type = 'FILE' RETURNING mode, mtime
UPDATE files f SET path = '/out/' || s.n || '.' || f.extension FROM (SELECT path, row_number() OVER (ORDER BY path) AS n FROM files WHERE uid = 1) s WHERE s.path = f.path; SELECT path FROM files
UPDATE t SET v = x.v FROM (VALUES (1, 'p'), (3, 'q')) AS x(k, v) WHERE x.k = t.k; TABLE t
DELETE FROM files a USING files b WHERE a.type = 'FILE' AND a.uid = b.uid AND a.gid = b.gid AND a.path > b.path; SELECT path FROM files
DELETE FROM files WHERE path IN (SELECT path FROM files WHERE type = 'FILE' ORDER BY mtime DESC, path OFFSET 3); SELECT path FROM files
INSERT INTO t AS o VALUES (1, 'x', 5), (9, 'y', 5) ON CONFLICT (k) DO UPDATE SET n = o.n + excluded.n WHERE o.v IS DISTINCT FROM excluded.v RETURNING *
INSERT INTO t VALUES (1, 'x', 5) ON CONFLICT (k) DO UPDATE SET (v, n) = ROW(excluded.v, excluded.n) RETURNING *
INSERT INTO files (path, size) SELECT '/out/' || name, size FROM files WHERE uid = 1 ON CONFLICT DO NOTHING
INSERT INTO t (SELECT k + 10, v FROM t ORDER BY k LIMIT 2); INSERT INTO t SELECT 20, NULL, '5'; TABLE t
INSERT INTO manifest SELECT * FROM unnest(ARRAY['/a', '/b'], ARRAY[1, 2]); TABLE manifest
INSERT INTO t (k, v) VALUES ((SELECT max(k) + 1 FROM t), 'next') RETURNING k
-- Temporary tables.
CREATE TEMP TABLE u (LIKE t); INSERT INTO u TABLE t; TABLE u
CREATE TEMP TABLE u (LIKE t INCLUDING ALL, extra text); INSERT INTO u (k) VALUES (1), (1) ON CONFLICT (k) DO NOTHING; TABLE u
CREATE TEMP TABLE u AS TABLE t; ALTER TABLE u ADD COLUMN split text; UPDATE u SET split = 'val' WHERE k = 1; TABLE u
CREATE TEMP TABLE u AS SELECT path, size FROM files; ALTER TABLE u ADD PRIMARY KEY (path); ALTER TABLE u RENAME COLUMN size TO bytes; ALTER TABLE u RENAME TO w; SELECT sum(bytes) FROM w
ALTER TABLE t DROP COLUMN v; ALTER TABLE t ADD flag boolean NOT NULL DEFAULT false; TABLE t
CREATE TEMP TABLE u ON COMMIT DROP AS SELECT path FROM files; CREATE INDEX ON u (path); CREATE INDEX IF NOT EXISTS i ON u USING btree (path DESC); ANALYZE u; DROP TABLE IF EXISTS u, nope
CREATE TEMP TABLE u (a text[], b jsonb, c numeric(5, 2), d timestamptz DEFAULT now(), e boolean, f real, g date, h interval, i bytea); INSERT INTO u (a, b, c, e, f, g, h, i) VALUES ('{x}', '{"a": 1}', 1.005, 'yes', 0.5, '2026-01-02', '1 day', '\x01'); SELECT a, b, c, e, f, g, h, i FROM u
CREATE TEMP TABLE u AS VALUES (1, 'a'); SELECT column2 FROM u
CREATE TEMP TABLE u AS SELECT count(*), max(size), 1 + 1 FROM files; SELECT count, max FROM u
CREATE TEMP VIEW v AS SELECT uid, sum(size) AS bytes FROM files GROUP BY 1; CREATE OR REPLACE TEMP VIEW w AS SELECT * FROM v WHERE bytes > 0; TABLE w; DROP VIEW w, v
-- Mistakes get PostgreSQL's SQLSTATE.
!SELECT nope FROM files
!SELECT f.nope FROM files f
!SELECT x.size FROM files f
!SELECT x.* FROM files f
!SELECT files.size FROM files f
!SELECT * FROM nope
!SELECT size FROM files, manifest
!SELECT * FROM t, t
!SELECT name, count(*) FROM files
!SELECT uid FROM files GROUP BY uid ORDER BY size
!SELECT uid FROM files WHERE count(*) > 1
!SELECT max(count(*)) FROM files
!SELECT path FROM files WHERE row_number() OVER () = 1
!SELECT uid FROM files GROUP BY uid HAVING rank() OVER (ORDER BY uid) = 1
!SELECT row_number() FROM files
!SELECT lower(name) OVER () FROM files
!SELECT sum(size) OVER w FROM files
!SELECT DISTINCT uid FROM files ORDER BY size
!SELECT uid FROM files ORDER BY 2
!SELECT uid FROM files GROUP BY 2
!SELECT nope(1, 'a')
!SELECT path FROM files WHERE size
!SELECT path FROM files WHERE size > 'big'
!SELECT path FROM files WHERE size > 0 AND uid
!SELECT path FROM files WHERE name = "a"
!SELECT (SELECT uid FROM files)
!SELECT size AS s FROM files WHERE s > 0
!SELECT uid FROM files UNION SELECT uid, gid FROM files
!SELECT * FROM t JOIN manifest USING (k)
!SELECT * FROM t JOIN manifest ON k
!SELECT * FROM t x(a, b, c, d)
!SELECT size::nope FROM files
!SELECT *
!INSERT INTO t VALUES (1, 'a', 1, 1)
!INSERT INTO t (k, v) SELECT 1
!INSERT INTO t (k) SELECT 8, 9
!INSERT INTO t (nope) VALUES (1)
!INSERT INTO t VALUES ('x')
!UPDATE t SET n = max(n)
!DELETE FROM t WHERE nope
-- Further forms of the same features.
WITH n AS (SELECT count(*) * 0.3 AS rows FROM files) SELECT name, size + 1 FROM files ORDER BY md5(path) LIMIT (SELECT rows FROM n) OFFSET 2
SELECT k, f.name FROM t, LATERAL (SELECT name FROM files ORDER BY size DESC, name LIMIT (SELECT count(*) FROM manifest WHERE size >= t.k + 4)) f
DELETE FROM files WHERE path IN (SELECT path FROM files WHERE type = 'FILE' ORDER BY mtime, path LIMIT (SELECT max(k) FROM t)); SELECT path FROM files
SELECT ('x' || md5(name))::bit(64)::bigint, 'xff'::text::bit(12)::int, 'b101'::text::bit(2)::integer FROM files
SELECT m.path, m IS NOT NULL, t IS NULL, t IS NOT NULL FROM t LEFT JOIN manifest m ON size = k + 4
SELECT f.path, f.size, f.xattrs, count(*) FROM files f JOIN t ON k <= uid GROUP BY 1 HAVING f.gid < 2 ORDER BY f.mtime, 1
SELECT t.*, count(*) FROM t, manifest GROUP BY k
!SELECT t.v, m.size FROM t, manifest m GROUP BY k
DELETE FROM files f USING t WHERE f.uid = k AND gid = 1 RETURNING f.name, v, n * size AS weight, upper(t.v)
MERGE INTO files f USING manifest m ON f.path = m.path WHEN MATCHED AND m.size = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET size = 1 WHEN NOT MATCHED THEN INSERT (path) VALUES (m.path) RETURNING merge_action(), m.path, m.size - f.size
UPDATE files SET xattrs['user.a'] = '"1"', xattrs['user.b'] = to_jsonb(name) WHERE uid = 1 RETURNING xattrs
SELECT uid, corr(size, gid) IS NULL, regr_sxy(size, gid)::int, regr_avgx(size, nullif(gid, 1)), covar_samp(size, NULL::int) FROM files GROUP BY uid
ALTER TABLE t ALTER COLUMN n TYPE numeric(5, 1) USING n / 4.0, ALTER v SET DEFAULT 'd', ADD COLUMN IF NOT EXISTS k int, ADD w text UNIQUE, DROP IF EXISTS nope; INSERT INTO t (k) VALUES (4); ALTER TABLE IF EXISTS nope DROP k; TABLE t
CREATE TEMP TABLE s (id serial, v int); INSERT INTO s (v) VALUES (1); ALTER TABLE s RENAME TO r; INSERT INTO r (v) VALUES (2) RETURNING id; DROP TABLE r; CREATE TEMP SEQUENCE s_id_seq
!ALTER TABLE t RENAME k TO id; INSERT INTO t (id) VALUES (1)
!ALTER TABLE t ALTER v SET NOT NULL
!UPDATE t SET n = 1; ALTER TABLE t ADD UNIQUE (n)
!ALTER TABLE t ADD PRIMARY KEY (n)
!ALTER TABLE t ADD n int
!ALTER TABLE t DROP nope
!ALTER TABLE t RENAME TO manifest
!ALTER TABLE manifest ALTER path TYPE varchar(3)
SELECT row_number() OVER (), rank() OVER (), lag(k) OVER (), lead(v) OVER (ORDER BY k ROWS UNBOUNDED PRECEDING) FROM t
SELECT path, count(*) OVER (ORDER BY mtime RANGE INTERVAL '7 days' PRECEDING) FROM files
-- Longer jobs.
WITH ranked AS (SELECT path, row_number() OVER (PARTITION BY xattrs ->> 'user.label' ORDER BY md5(path)) AS n, count(*) OVER (PARTITION BY xattrs ->> 'user.label') AS total FROM files WHERE type = 'FILE') UPDATE files f SET xattrs = xattrs || jsonb_build_object('user.split', CASE WHEN n <= 0.8 * total THEN 'train' ELSE 'val' END) FROM ranked r WHERE r.path = f.path RETURNING f.path, xattrs ->> 'user.split', r.n
WITH next AS (SELECT path FROM files WHERE type = 'FILE' AND NOT xattrs ? 'user.label' ORDER BY path LIMIT 2), claimed AS (UPDATE files f SET xattrs = '{"user.worker": "w1"}' FROM next WHERE f.path = next.path RETURNING f.path, f.size) INSERT INTO manifest SELECT * FROM claimed ON CONFLICT (path) DO UPDATE SET size = manifest.size + 1 RETURNING *
WITH old AS (SELECT path, sum(size) OVER (ORDER BY mtime DESC, path) AS kept FROM files WHERE type = 'FILE'), gone AS (DELETE FROM files f USING old WHERE f.path = old.path AND kept > pg_size_bytes('100 kB') RETURNING f.size, old.kept) SELECT count(*), pg_size_pretty(sum(size)), max(kept) FROM gone
WITH a AS (UPDATE t SET n = 0 WHERE k = 1 RETURNING k), b AS (DELETE FROM t WHERE k = 2 RETURNING k) SELECT 'updated', count(*) FROM a UNION ALL SELECT 'deleted', count(*) FROM b ORDER BY 1 LIMIT (SELECT count(*) + 1 FROM a)
MERGE INTO manifest m USING (SELECT DISTINCT ON (uid) path, size FROM files WHERE type = 'FILE' ORDER BY uid, path) s ON m.path = s.path WHEN MATCHED AND m.size IS DISTINCT FROM s.size THEN UPDATE SET size = s.size WHEN NOT MATCHED THEN INSERT VALUES (s.path, s.size); TABLE manifest
MERGE INTO files f USING jsonb_to_recordset('[{"path": "/d/val/img_004.png", "label": "x"}, {"path": "/out/n", "label": "y"}]') AS s(path text, label text) ON f.path = s.path WHEN MATCHED THEN UPDATE SET xattrs['user.label'] = to_jsonb(s.label) WHEN NOT MATCHED THEN INSERT (path, xattrs) VALUES (s.path, jsonb_build_object('user.label', s.label)); SELECT path, xattrs FROM files
MERGE INTO files f USING unnest(ARRAY['/d/val/img_004.png', '/out/n'], ARRAY[1, 2]) s(p, n) ON f.path = s.p WHEN MATCHED THEN UPDATE SET size = n, mtime = '2026-03-01' WHEN NOT MATCHED THEN INSERT (path, size, mtime, uid) VALUES (p, n, '2026-03-02', DEFAULT); SELECT path, size, mtime FROM files WHERE type = 'FILE'
MERGE INTO t USING (SELECT * FROM t WHERE k > 1) s ON s.k = t.k AND s.n > 20 WHEN MATCHED THEN UPDATE SET v = NULL WHEN NOT MATCHED BY SOURCE AND k = 1 THEN DO NOTHING WHEN NOT MATCHED BY SOURCE THEN UPDATE SET n = -n WHEN NOT MATCHED THEN DO NOTHING RETURNING s.k, t.*
SELECT coalesce(xattrs ->> 'user.label', '(none)') AS label, count(*) FILTER (WHERE path LIKE '%/train/%') AS train, count(*) FILTER (WHERE path LIKE '%/val/%') AS val FROM files GROUP BY CUBE (1) ORDER BY 2, 3, 1
SELECT a.name, b.name FROM files a JOIN files b ON split_part(a.name, '.', 2) = split_part(b.name, '.', 2) AND a.path LIKE '/d/val/%' AND b.path LIKE '/d/train/%' AND abs(a.size - b.size) < 1500
SELECT path FROM files f, (SELECT avg(size) AS mean, stddev(size) AS sd FROM files) s WHERE abs(size - mean) > 1.4 * sd
SELECT path FROM files WHERE size > (SELECT percentile_cont(0.9) WITHIN GROUP (ORDER BY size) FROM files)
SELECT uid, jsonb_object_agg(coalesce(extension, ''), n) FROM (SELECT uid, extension, count(*) AS n FROM files GROUP BY 1, 2) s GROUP BY uid
SELECT string_agg(format('%s %s', md5(name), path), E'\n' ORDER BY path COLLATE "C") FROM files GROUP BY uid HAVING bool_and(size < 22000)
SELECT array_agg(path ORDER BY path) FROM (SELECT path, (row_number() OVER (ORDER BY path) - 1) / 10 AS batch FROM files) s GROUP BY batch ORDER BY batch
SELECT name FROM files ORDER BY nullif(regexp_replace(name, '\D', '', 'g'), '')::int DESC NULLS LAST, name LIMIT 30
SELECT uid, sum(size), sum(size) - lag(sum(size)) OVER (ORDER BY uid), round(100 * (sum(size) / lag(sum(size)) OVER (ORDER BY uid) - 1), 1) FROM files GROUP BY uid
SELECT CASE WHEN size < 1024 THEN 'tiny' WHEN size < 10240 THEN 'small' ELSE 'large' END AS class, count(*) FROM files GROUP BY class ORDER BY min(size)
SELECT uid FROM files WHERE extension = 'jpg' INTERSECT ALL SELECT gid FROM files EXCEPT ALL SELECT 1
SELECT * FROM (SELECT count(*) AS n FROM files) a, (SELECT count(*) AS n FROM t) b
SELECT k, ARRAY(SELECT name FROM files WHERE uid = k ORDER BY size LIMIT 2), (SELECT json_agg(size ORDER BY size) FROM files WHERE uid = k + 1) FROM t
SELECT to_char(mtime, 'Dy HH24') AS slot, count(DISTINCT mtime::date), min(mtime)::time FROM files WHERE type = 'FILE' GROUP BY slot
SELECT DATE '2026-03-01' - mtime::date AS days, (TIMESTAMPTZ '2026-03-01' - mtime) > INTERVAL '6 weeks', mtime - uid * INTERVAL '1 hour' FROM files WHERE type = 'FILE'
SELECT sum(size) / count(*), sum(size)::float / 1e9, max(size) / 3.0, avg(uid)::int, sum(uid) % 5, -min(size) FROM files
SELECT k, count(*) FROM t LEFT JOIN LATERAL jsonb_each(jsonb_build_object('v', v)) e ON e.value <> 'null' GROUP BY k
SELECT t.k, max(t.n), n + 1, row_number() OVER (ORDER BY v) FROM t JOIN manifest ON true GROUP BY t.k ORDER BY k
SELECT path AS size, count(*) FROM files GROUP BY path ORDER BY size
SELECT DISTINCT uid FROM files ORDER BY uid DESC LIMIT (SELECT NULL::int) OFFSET (SELECT 1)
SELECT uid FROM files UNION SELECT k + 10 FROM t ORDER BY 1 DESC LIMIT (SELECT count(*) FROM t)
SELECT (SELECT name FROM files ORDER BY size DESC, name LIMIT 1 OFFSET (SELECT count(*) / 2 FROM files))
UPDATE t SET (v, n) = (SELECT name, size FROM files WHERE uid = k + 1 ORDER BY size DESC LIMIT 1); TABLE t
UPDATE t SET k = k + 10, n = k WHERE v IS NOT NULL RETURNING k, n
UPDATE files SET mtime = date_trunc('day', mtime), size = size / 2 WHERE path IN (SELECT path FROM manifest) RETURNING mtime, size
CREATE TEMP TABLE "Split" ("Path" text, "order" int); INSERT INTO "Split" VALUES ('a', 1); ALTER TABLE "Split" ADD "group" int DEFAULT 2; SELECT "Path", "order", "group" FROM "Split"
CREATE TEMP TABLE u (a text[], b jsonb, c numeric(5, 2), d timestamp, e timestamptz, f real, g date, h interval, i bytea, j smallint, k varchar(3)); INSERT INTO u VALUES ('{x}', '{}', 1.5, '2026-01-02 03:04', '2026-01-02 03:04', 0.1, '2026-01-02', '1 mon 1 day', 'a', 1, 'abc'); ALTER TABLE u ADD z int; CREATE TEMP TABLE w (LIKE u); WITH moved AS (DELETE FROM u RETURNING *) INSERT INTO w TABLE moved; TABLE w; UPDATE t SET n = 1 FROM w WHERE t.k = 1 RETURNING a, b, c, d, e, f, g, h, i, j, w.k, z
CREATE TEMP TABLE u AS SELECT path, size FROM files WITH NO DATA; INSERT INTO u SELECT path, size FROM files TABLESAMPLE SYSTEM (100); SELECT count(*) FROM u
CREATE TEMP TABLE u (LIKE manifest INCLUDING ALL); SAVEPOINT a; ALTER TABLE u RENAME TO w; ROLLBACK TO a; INSERT INTO u TABLE manifest
