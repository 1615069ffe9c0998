-- Each verb, with and without RETURNING.
WITH gone AS (DELETE FROM files WHERE extension = 'json' RETURNING size) SELECT sum(size), count(*) FROM gone; SELECT path FROM files
WITH added AS (INSERT INTO files (path, size) VALUES ('/out/a', 1), ('/out/b', 2) RETURNING path, size) SELECT * FROM added ORDER BY size DESC
WITH grown(p, s) AS (UPDATE files SET size = size + 1 WHERE uid = 1 RETURNING path, size) SELECT p, s FROM grown JOIN files ON path = p WHERE s = size + 1
WITH gone AS (DELETE FROM files WHERE uid = 1) SELECT count(*) FROM files; SELECT count(*) FROM files
WITH gone AS (DELETE FROM t WHERE k > 1 RETURNING *) SELECT * FROM gone UNION ALL SELECT * FROM t; TABLE t
WITH a AS (INSERT INTO t (k) VALUES (4) RETURNING n), b AS (UPDATE t SET n = 0 RETURNING k) SELECT (SELECT n FROM a), (SELECT count(*) FROM b); TABLE t
!WITH gone AS (DELETE FROM t) SELECT * FROM gone
-- A change runs once and to its end, whatever reads it.
WITH gone AS (DELETE FROM files WHERE type = 'FILE' RETURNING 1 AS one) SELECT * FROM gone LIMIT 1; SELECT path FROM files
WITH gone AS (DELETE FROM t RETURNING k) SELECT * FROM gone WHERE false; TABLE t
WITH up AS (UPDATE t SET n = n + 1 RETURNING k, n) SELECT a.n, (SELECT sum(n) FROM up b WHERE b.k <= a.k) FROM up a; TABLE t
SELECT setseed(0.5); WITH pick AS (SELECT k FROM t ORDER BY random() LIMIT 2), gone AS (DELETE FROM t WHERE k IN (SELECT k FROM pick) RETURNING k) SELECT * FROM gone FULL JOIN pick USING (k); SELECT floor(random() * 1000)
-- Rows move between tables.
WITH gone AS (DELETE FROM files WHERE uid = 2 RETURNING path, size) INSERT INTO manifest SELECT * FROM gone; TABLE manifest; SELECT count(*) FROM files
WITH taken AS (DELETE FROM manifest WHERE size > 5 RETURNING *) INSERT INTO files (path, size) SELECT * FROM taken RETURNING name; TABLE manifest
WITH gone AS (DELETE FROM files WHERE uid = 3 RETURNING name, size), back AS (INSERT INTO files (path, size) SELECT '/out/' || name, size FROM gone RETURNING path) SELECT path FROM back ORDER BY 1
WITH gone AS (DELETE FROM t WHERE k = 1 RETURNING *) INSERT INTO t SELECT k, 'again', n FROM gone; TABLE t
WITH gone AS (DELETE FROM files WHERE uid = 3 RETURNING path) INSERT INTO files (path, size) SELECT path, 1 FROM gone ON CONFLICT (path) DO UPDATE SET size = 2; SELECT path, size FROM files
WITH up AS (UPDATE files f SET size = m.size FROM manifest m WHERE m.path = f.path RETURNING f.path) INSERT INTO files (path, size) SELECT * FROM manifest WHERE path NOT IN (SELECT path FROM up); SELECT path, size FROM files
CREATE TEMP TABLE log AS WITH gone AS (DELETE FROM files WHERE uid = 1 RETURNING path, mtime, xattrs, mtime - TIMESTAMPTZ '2026-01-01 00:00Z' AS age) SELECT * FROM gone; TABLE log; SELECT count(*) FROM files
WITH a AS (WITH b AS (SELECT 2 AS k) DELETE FROM t WHERE k IN (TABLE b) RETURNING v) SELECT count(*) FROM a
WITH RECURSIVE n(i) AS (SELECT 4 UNION ALL SELECT i + 1 FROM n WHERE i < 6), a AS (INSERT INTO t (k) SELECT i FROM n RETURNING k) SELECT sum(k) FROM a, n
WITH t AS (DELETE FROM t WHERE k = 1 RETURNING k + 10 AS k) SELECT * FROM t
-- All parts see the same snapshot, which includes the earlier statements of the transaction.
INSERT INTO files (path, size) VALUES ('/out/a', 1), ('/out/b', 2); DELETE FROM files WHERE uid = 1; WITH gone AS (DELETE FROM files WHERE path = '/out/a' RETURNING path), up AS (UPDATE files SET size = 9 WHERE name = 'b' RETURNING size), added AS (INSERT INTO files (path) VALUES ('/out/c') RETURNING 1) SELECT path, size, (SELECT count(*) FROM gone, up, added), (SELECT sum(size) FROM files) FROM files WHERE path LIKE '/out/%'; SELECT path, size FROM files
UPDATE files SET size = 1 WHERE uid = 1; WITH moved AS (UPDATE files SET path = '/out/' || name WHERE uid = 1 RETURNING name, path) SELECT m.path, f.path, f.size FROM moved m JOIN files f USING (name)
WITH added AS (INSERT INTO files (path) VALUES ('/out/a') RETURNING path) UPDATE files SET size = 5 WHERE path IN (TABLE added); SELECT size FROM files WHERE name = 'a'
WITH added AS (INSERT INTO files (path) VALUES ('/out/a')) DELETE FROM t WHERE false; SELECT count(*) FROM files
-- A row is changed at most once.
WITH a AS (UPDATE t SET n = 1) UPDATE t SET n = 2 WHERE k < 3; TABLE t
WITH a AS (UPDATE files SET size = 1 WHERE uid = 1 RETURNING path) DELETE FROM files WHERE path IN (TABLE a) OR uid = 2; SELECT path, size FROM files
WITH a AS (DELETE FROM files WHERE uid = 1), b AS (UPDATE files SET size = 3 WHERE gid = 1) SELECT 1; SELECT path, size FROM files
!WITH a AS (UPDATE files SET size = 1 WHERE uid = 1 RETURNING path) INSERT INTO files (path) TABLE a ON CONFLICT (path) DO UPDATE SET size = 2
!WITH a AS (INSERT INTO t (k) VALUES (9)) INSERT INTO t (k) VALUES (9)
-- Only the WITH clause of the statement itself can have changes.
!SELECT * FROM (WITH gone AS (DELETE FROM t RETURNING k) SELECT * FROM gone) s
!INSERT INTO t WITH gone AS (DELETE FROM t RETURNING *) SELECT * FROM gone
!CREATE TEMP VIEW v AS WITH gone AS (DELETE FROM t RETURNING k) SELECT * FROM gone
!WITH a AS (DELETE FROM t), a AS (SELECT 1) SELECT 1
!WITH gone AS (DELETE FROM t RETURNING k) SELECT 1 / (k - 2) FROM gone
