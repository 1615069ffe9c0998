MERGE INTO files f USING manifest m ON f.path = m.path WHEN MATCHED AND f.size <> m.size THEN UPDATE SET size = m.size WHEN NOT MATCHED THEN INSERT (path, size) VALUES (m.path, m.size); SELECT path, size FROM files
MERGE INTO files USING manifest m ON files.path = m.path WHEN NOT MATCHED AND size > 0 THEN INSERT (path, size) VALUES (path, size * 2); SELECT path, size FROM files
MERGE INTO files f USING manifest m ON f.path = m.path WHEN MATCHED AND m.size = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET path = '/out/' || f.name, xattrs = xattrs || '{"user.moved": "yes"}' WHEN NOT MATCHED THEN DO NOTHING; SELECT path, xattrs FROM files
MERGE INTO files f USING manifest m ON f.path = m.path WHEN MATCHED AND m.size = 0 THEN DO NOTHING WHEN MATCHED THEN DELETE; SELECT path FROM files
MERGE INTO files f USING manifest m ON f.path = m.path WHEN MATCHED THEN DO NOTHING
MERGE INTO files f USING manifest m ON f.path = m.path WHEN MATCHED THEN UPDATE SET size = m.size WHEN NOT MATCHED BY TARGET THEN INSERT (path) VALUES (m.path) WHEN NOT MATCHED BY SOURCE AND path LIKE '/d/val/%' THEN DELETE RETURNING merge_action(), f.path, f.size; SELECT path FROM files
MERGE INTO files f USING manifest m ON f.path = m.path WHEN NOT MATCHED BY SOURCE AND type = 'FILE' THEN UPDATE SET size = size + 1; SELECT sum(size) FROM files
MERGE INTO files f USING (VALUES ('/out/x/y', 'FILE'), ('/out/x', 'DIRECTORY')) s(p, kind) ON path = p WHEN NOT MATCHED AND kind = 'FILE' THEN INSERT (path, size) VALUES (p, 3) WHEN NOT MATCHED THEN INSERT (path, type) VALUES (p, kind); SELECT path, type, size FROM files
MERGE INTO files f USING (SELECT uid, max(size) AS top FROM files GROUP BY uid) s ON f.uid = s.uid AND f.size = s.top WHEN MATCHED THEN UPDATE SET mode = 292; SELECT path, mode FROM files
MERGE INTO manifest m USING files f ON f.path = m.path WHEN MATCHED THEN UPDATE SET size = f.size WHEN NOT MATCHED AND f.uid = 1 THEN INSERT VALUES (f.path, f.size) WHEN NOT MATCHED BY SOURCE THEN DELETE; TABLE manifest
MERGE INTO t USING (VALUES (1, 'x'), (2, NULL), (4, 'y'), (5, NULL)) s(k, v) ON t.k = s.k WHEN MATCHED AND s.v IS NULL THEN DELETE WHEN MATCHED THEN UPDATE SET (v, n) = (s.v, DEFAULT) WHEN NOT MATCHED AND v IS NULL THEN INSERT (k, n) VALUES (k, 1) WHEN NOT MATCHED THEN INSERT VALUES (k, v) RETURNING t.*, lower(merge_action()); TABLE t
MERGE INTO t USING t AS s ON t.k = s.k + 1 WHEN MATCHED THEN UPDATE SET n = s.n WHEN NOT MATCHED THEN INSERT (k, n) VALUES (s.k + 1, s.n); TABLE t
MERGE INTO t USING generate_series(2, 5) i JOIN t o ON o.k = i - 1 ON t.k = i WHEN MATCHED AND EXISTS (SELECT 1 FROM files WHERE uid = i) THEN UPDATE SET n = (SELECT count(*) FROM files WHERE gid = t.k) WHEN NOT MATCHED THEN INSERT (k) VALUES (i); TABLE t
MERGE INTO t USING (SELECT 9 AS k) s ON false WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT (k) VALUES (s.k); TABLE t
MERGE INTO t USING (SELECT 1 AS k WHERE false) s ON s.k = t.k WHEN NOT MATCHED BY SOURCE THEN DELETE; TABLE t
-- The expressions of a clause are evaluated only for its rows, and a volatile condition once.
MERGE INTO t USING (VALUES (1, 0), (7, 1)) s(k, d) ON t.k = s.k WHEN MATCHED THEN UPDATE SET n = 0 WHEN NOT MATCHED AND 1 / d = 1 THEN INSERT (k) VALUES (s.k / d); TABLE t
SELECT setseed(0.3); MERGE INTO t USING (VALUES (1)) s(k) ON t.k = s.k WHEN MATCHED AND random() < 2 THEN UPDATE SET n = 0, v = 'r'; SELECT floor(random() * 1000)
WITH s AS (SELECT 1 AS k) MERGE INTO t USING s ON s.k = t.k WHEN MATCHED THEN DELETE; TABLE t
WITH m AS (MERGE INTO files f USING manifest s ON f.path = s.path WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT (path) VALUES (s.path) RETURNING merge_action() AS action) SELECT action, count(*) FROM m GROUP BY 1
-- A target row may match several source rows, but only one of them may change it.
!MERGE INTO t USING (VALUES (1), (1)) s(k) ON t.k = s.k WHEN MATCHED THEN UPDATE SET n = 0
!MERGE INTO files USING (VALUES (1), (2)) s(k) ON uid = 1 WHEN MATCHED AND k = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET size = 0
MERGE INTO files USING (VALUES (1), (2)) s(k) ON uid = 1 WHEN MATCHED AND k = 1 THEN DELETE
!MERGE INTO files USING (VALUES ('/out/a'), ('/out/a')) s(p) ON path = p WHEN NOT MATCHED THEN INSERT (path) VALUES (p)
!MERGE INTO t USING (VALUES (9)) s(k) ON t.k = s.k WHEN NOT MATCHED THEN INSERT DEFAULT VALUES
!MERGE INTO t USING (VALUES (9)) s(k) ON t.k = s.k WHEN MATCHED THEN DELETE WHEN MATCHED AND n = 1 THEN DELETE
!MERGE INTO t USING (VALUES (9)) s(k) ON t.k = s.k WHEN NOT MATCHED THEN INSERT (k) VALUES (t.k)
!MERGE INTO t USING (VALUES (9)) s(k) ON t.k = s.k WHEN NOT MATCHED THEN INSERT (k) VALUES (n)
!MERGE INTO t USING (VALUES (9)) s(k) ON t.k = s.k WHEN NOT MATCHED BY SOURCE THEN UPDATE SET n = s.k
!MERGE INTO t USING (VALUES (9)) s(k) ON t.k = s.k WHEN NOT MATCHED THEN INSERT (k) VALUES (1, 2)
!MERGE INTO t USING (VALUES (9)) s(k) ON t.k = s.k WHEN MATCHED THEN UPDATE SET n = sum(s.k)
!MERGE INTO t USING (VALUES (9)) s(k) ON t.k = s.k WHEN MATCHED THEN INSERT (k) VALUES (1)
