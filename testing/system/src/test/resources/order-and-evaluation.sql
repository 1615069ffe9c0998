-- The cases of OrderAndEvaluationTest. Each line runs in a transaction that is rolled back.

-- Inner orders
CREATE TEMP VIEW largest AS SELECT name FROM files WHERE type = 'FILE' ORDER BY size DESC, name; SELECT * FROM largest LIMIT 1
WITH oldest AS (SELECT path FROM files WHERE type = 'FILE' ORDER BY mtime) DELETE FROM files WHERE path IN (SELECT path FROM oldest LIMIT 2); SELECT string_agg(name, ' ' ORDER BY name) FROM files WHERE type = 'FILE'
UPDATE files SET uid = 9 WHERE path = (SELECT path FROM oldest_first LIMIT 1 OFFSET 1); SELECT path FROM files WHERE uid = 9
SELECT array_agg(path)::text, json_object_agg(path, size)::text FROM oldest_first
SELECT uid, string_agg(path, ' ') FROM (SELECT * FROM oldest_first ORDER BY uid, size, path) s GROUP BY uid ORDER BY uid
SELECT DISTINCT ON (uid) uid, path FROM (SELECT * FROM oldest_first ORDER BY uid, size DESC, path) s
SELECT path, row_number() OVER (PARTITION BY uid) FROM (SELECT * FROM oldest_first ORDER BY uid, path DESC) s
SELECT path, count(*) OVER () FROM oldest_first LIMIT 2
SELECT path FROM (SELECT * FROM oldest_first LIMIT 5) s OFFSET 2
SELECT path FROM oldest_first WHERE size > 5 AND path LIKE '/d/f1%' LIMIT 3
SELECT o.path FROM oldest_first o LEFT JOIN LATERAL (SELECT f.name FROM files f WHERE f.path = o.path LIMIT 1) f ON true LIMIT 4
SELECT i, (SELECT string_agg(path, ' ') FROM (SELECT path FROM files WHERE type = 'FILE' AND uid = i ORDER BY mtime) s), ARRAY(SELECT size FROM oldest_first WHERE uid = i)::text FROM generate_series(0, 4) i
SELECT i, s.path FROM generate_series(0, 1) i, LATERAL (SELECT path FROM files WHERE type = 'FILE' AND uid = i ORDER BY mtime) s
(SELECT name FROM files WHERE uid = 1 ORDER BY mtime) UNION ALL (SELECT name FROM files WHERE uid = 2 ORDER BY mtime DESC) LIMIT 10
SELECT path, generate_series(1, 2) FROM oldest_first LIMIT 5
SELECT 100 / size FROM (SELECT size FROM files WHERE type = 'FILE' ORDER BY size DESC) s LIMIT 2
SELECT string_agg(name, ',' ORDER BY name DESC) FILTER (WHERE uid = 1), string_agg(DISTINCT type, ',' ORDER BY type) FILTER (WHERE uid = 5), array_agg(size ORDER BY mtime) FILTER (WHERE uid = 2)::text FROM files
SELECT path FROM oldest_first LIMIT 2 FOR UPDATE
DELETE FROM files f USING (SELECT path, row_number() OVER () AS n FROM oldest_first) o WHERE o.path = f.path AND o.n > 3; SELECT path FROM oldest_first
SELECT path, size FROM oldest_first WHERE path = ANY (ARRAY(SELECT path FROM oldest_first LIMIT 4)) ORDER BY path
SELECT * FROM (SELECT uid, count(*) FROM files WHERE type = 'FILE' GROUP BY uid ORDER BY max(mtime)) g LIMIT 3
SELECT * FROM (SELECT uid FROM files WHERE type = 'FILE' UNION SELECT 9 ORDER BY 1 DESC) u LIMIT 3
SELECT * FROM (VALUES (1), (3), (2) ORDER BY 1 DESC) v LIMIT 2

-- WITH
WITH val AS (SELECT path FROM files WHERE type = 'FILE' ORDER BY random() LIMIT 8), train AS (SELECT path FROM files WHERE type = 'FILE' AND path NOT IN (SELECT path FROM val)) SELECT 'val', path FROM val UNION ALL SELECT 'train', path FROM train
WITH r AS (SELECT floor(random() * 1000)::int AS x) SELECT i, (SELECT x + i FROM r) FROM generate_series(1, 3) i
WITH r AS (SELECT floor(random() * 1000)::int AS x) SELECT * FROM generate_series(1, 3) i, LATERAL (SELECT x + i FROM r OFFSET 0) s
SELECT i, (WITH r AS (SELECT floor(random() * 1000)::int + i AS x) SELECT a.x || ' ' || (SELECT max(x) FROM r) FROM r a) FROM (VALUES (1), (1), (2)) v (i)
SELECT i, s.* FROM (VALUES (1), (1), (2)) v (i), LATERAL (WITH r AS (SELECT floor(random() * 1000)::int + i AS x) SELECT * FROM r UNION ALL SELECT * FROM r) s
SELECT i, (WITH r AS (SELECT floor(random() * 1000)::int AS x) SELECT x + i FROM r) FROM (VALUES (1), (1), (2)) v (i)
SELECT i, (WITH m AS MATERIALIZED (SELECT size FROM files WHERE type = 'FILE' AND uid = i) SELECT sum(size) + (SELECT count(*) FROM m) FROM m) FROM generate_series(0, 3) i
SELECT i, x FROM (VALUES (1), (1), (2)) v (i) CROSS JOIN ((VALUES (0)) w (j) CROSS JOIN LATERAL (WITH r AS (SELECT floor(random() * 1000)::int + i + j AS x) SELECT * FROM r UNION ALL SELECT * FROM r) s)
SELECT i, x FROM (VALUES (1), (1), (2)) v (i) CROSS JOIN ((VALUES (0)) w (j) CROSS JOIN LATERAL (WITH r AS MATERIALIZED (SELECT i AS x) SELECT * FROM r UNION ALL SELECT * FROM r) s)
WITH RECURSIVE t (n) AS (SELECT 0 UNION ALL (WITH m AS MATERIALIZED (SELECT n + 1 AS n FROM t WHERE n < 3) SELECT n FROM m)) SELECT n FROM t
WITH RECURSIVE r AS (SELECT floor(random() * 9)::int + 1 AS x), t (n) AS (SELECT 0 UNION ALL SELECT n + x FROM t, r WHERE n < 30) SELECT n FROM t
WITH RECURSIVE t (n) AS (SELECT 0 UNION ALL SELECT n + floor(random() * 9)::int FROM t WHERE n < 30) SELECT n FROM t UNION ALL SELECT n FROM t
WITH RECURSIVE t (n) AS MATERIALIZED (SELECT 0 UNION ALL SELECT n + 1 FROM t) (SELECT n FROM t LIMIT 2) UNION ALL (SELECT n FROM t LIMIT 4)
WITH r AS (SELECT floor(random() * 1000)::int AS x FROM generate_series(1, 100)) (SELECT x FROM r LIMIT 2) UNION ALL (SELECT x FROM r LIMIT 3)
WITH unused AS (SELECT random()) SELECT 1
WITH r (x) AS (VALUES (floor(random() * 1000)::int), (5)) SELECT x FROM r UNION ALL SELECT x FROM r
WITH digits AS MATERIALIZED (SELECT t FROM (VALUES ('1'), ('x'), ('7')) v (t) WHERE t ~ '^[0-9]$') SELECT t FROM digits WHERE t::int > 3
CREATE TEMP VIEW pair AS WITH r AS (SELECT floor(random() * 1000)::int AS x) SELECT x FROM r UNION ALL SELECT x FROM r; SELECT * FROM pair UNION ALL SELECT * FROM pair
WITH doomed AS (SELECT path FROM files WHERE type = 'FILE' ORDER BY random() LIMIT 5) DELETE FROM files WHERE path IN (SELECT path FROM doomed) AND path >= (SELECT min(path) FROM doomed); SELECT string_agg(name, ' ' ORDER BY name) FROM files WHERE type = 'FILE'

-- Volatile expressions
SELECT CASE floor(random() * 2) WHEN 0 THEN 'a' WHEN 1 THEN 'b' END FROM generate_series(1, 20)
SELECT CASE (SELECT floor(random() * 3)) WHEN 2 THEN 'c' WHEN 1 THEN 'b' WHEN 0 THEN 'a' END, nullif((SELECT floor(random() * 1000)::int), -1)
SELECT CASE floor(sum(random()) * 7)::int % 2 WHEN 0 THEN 'a' WHEN 1 THEN 'b' END FROM generate_series(1, 20) i
SELECT i FROM generate_series(1, 20) i WHERE CASE floor(random() * 3) WHEN 0 THEN false WHEN 1 THEN true END
SELECT i FROM generate_series(1, 20) i WHERE random() < 0.5 AND random() < 0.5
SELECT DISTINCT floor(random() * 1000)::int, floor(random() * 1000)::int
SELECT floor(sum(random()) * 1000)::int, floor(sum(random()) * 1000)::int, floor(max(random()) * 1000)::int FROM generate_series(1, 5)
SELECT floor(random() * 3)::int AS k, count(*) FROM generate_series(1, 20) GROUP BY 1 ORDER BY 1
SELECT floor(random() * 1000)::int AS r FROM generate_series(1, 5) ORDER BY r
SELECT r, r + 1 FROM (SELECT floor(random() * 1000)::int AS r FROM generate_series(1, 9)) s WHERE r > 300 AND r < 900
SELECT (SELECT floor(random() * 1000)::int + i) FROM (VALUES (1), (1), (1)) v (i)
SELECT (SELECT floor(random() * 1000)::int), (SELECT floor(random() * 1000)::int) FROM generate_series(1, 3)
SELECT i FROM generate_series(1, 12) i WHERE EXISTS (SELECT 1 FROM files WHERE path = '/d/f1' AND uid + random() * 2 > 2 + i * 0)
SELECT (SELECT path FROM files WHERE type = 'FILE' AND uid = i ORDER BY random() LIMIT 1) FROM (VALUES (1), (1), (1)) v (i)
SELECT uid FROM (SELECT uid FROM files WHERE type = 'FILE' GROUP BY uid ORDER BY uid) g GROUP BY uid HAVING CASE floor(random() * 2) WHEN 0 THEN true WHEN 1 THEN count(*) > 0 END ORDER BY uid
SELECT sum(i + 1) FILTER (WHERE random() < 0.5) FROM generate_series(1, 20) i
SELECT i FROM generate_series(1, 20) i WHERE floor(random() * 4)::int IN (SELECT uid FROM files WHERE uid < 2)
SELECT i, (SELECT count(*) FROM generate_series(1, 9) j WHERE j > i AND j IN (SELECT floor(random() * 9)::int + 1 FROM generate_series(1, 5)) OR false) FROM generate_series(0, 3) i
SELECT count(*) FROM generate_series(1, 9) a JOIN generate_series(1, 9) b ON random() < 0.5
SELECT count(b) FROM generate_series(1, 9) a LEFT JOIN generate_series(1, 9) b ON CASE floor(random() * 2) WHEN 0 THEN true WHEN 1 THEN a = b OR a <> b END
-- PostgreSQL draws one more number at the end of the set.
SELECT generate_series(1, 4), floor(random() * 1000)::int; SELECT setseed(0)::text
SELECT count(*) FROM generate_series(1, CASE floor(random() * 3) WHEN 2 THEN 30 WHEN 1 THEN 20 WHEN 0 THEN 10 END)
SELECT i FROM generate_series(1, 9) i LIMIT CASE floor(random() * 3) WHEN 2 THEN 3 WHEN 1 THEN 2 WHEN 0 THEN 1 END
SELECT i, row_number() OVER (ORDER BY random()) FROM generate_series(1, 6) i ORDER BY i
SELECT floor(avg(random()) OVER () * 1000)::int FROM generate_series(1, 3)
SELECT path, floor(random() * 1000)::int FROM files WHERE type = 'FILE' ORDER BY mtime LIMIT 2
SELECT setseed(0.5)::text, floor(random() * 1000)::int, CASE WHEN i < 0 THEN setseed(0.1)::text END FROM generate_series(1, 2) i
CREATE TEMP TABLE t (k int, a int DEFAULT floor(random() * 1000)::int, b int DEFAULT floor(random() * 1000)::int); INSERT INTO t (k) VALUES (1), (2); INSERT INTO t VALUES (3, DEFAULT, DEFAULT); SELECT * FROM t
UPDATE files SET size = CASE floor(random() * 2) WHEN 0 THEN 1 WHEN 1 THEN 2 END, uid = floor(random() * 9)::int WHERE type = 'FILE'; SELECT size, uid FROM files WHERE type = 'FILE' ORDER BY path
