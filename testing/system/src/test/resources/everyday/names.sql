-- Columns and aliases that are named like keywords and functions.
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); ALTER TABLE w ALTER k TYPE bigint; TABLE w
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); DELETE FROM w WHERE "user" <> 'ada' RETURNING "user", pi, unknown, user = current_user
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); SELECT "user", user = current_user, pi, pi(), unknown FROM w WHERE pi = 1 AND unknown = 5
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); SELECT "user", pi, sum(unknown) FROM w GROUP BY "user", pi HAVING pi < 2 AND max(unknown) = 5 ORDER BY -pi
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); SELECT DISTINCT ON (pi) pi, sum(pi) OVER (PARTITION BY "user" ORDER BY unknown), rank() OVER x FROM w WINDOW x AS (ORDER BY pi)
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); SELECT v FROM t JOIN w ON pi = t.k; SELECT v, (SELECT pi + n) FROM t, w; SELECT k FROM w WHERE EXISTS (SELECT 1 FROM t WHERE n = 20 * pi)
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); SELECT g FROM w, generate_series(1, pi) g; SELECT x FROM w, unnest(ARRAY[pi, unknown]) x; SELECT x FROM w, LATERAL (VALUES (pi)) l(x)
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); SELECT x FROM w, LATERAL (SELECT pi) l(x); SELECT unnest(ARRAY[pi, unknown]), "user" FROM w; SELECT (VALUES (pi)) FROM w
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); SELECT * FROM w a JOIN w b USING ("user", pi); SELECT pi, "user" FROM w a NATURAL FULL JOIN w b
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); SELECT * FROM w TABLESAMPLE BERNOULLI (100); SELECT to_json(w)::text FROM w; SELECT * FROM w ORDER BY pi DESC LIMIT (SELECT 1)
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); SELECT "user", pi FROM w UNION SELECT v, k FROM t ORDER BY pi, "user"
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); UPDATE t SET n = pi, v = "user" FROM w WHERE w.k = t.k RETURNING n, v, pi, "user", user = current_user
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); MERGE INTO w USING (VALUES (3, 'cy', 9)) s(k, "user", pi) ON w.k = s.k WHEN NOT MATCHED THEN INSERT VALUES (k, "user", pi); TABLE w
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); WITH d AS (DELETE FROM w RETURNING *) SELECT "user", pi FROM d
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); CREATE TEMP VIEW x AS SELECT "user", pi FROM w; TABLE x
CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); ALTER TABLE w ADD CHECK ("user" <> user); ALTER TABLE w RENAME "user" TO who; INSERT INTO w VALUES (3, 'cy')
!CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); ALTER TABLE w ADD CHECK (w.user <> 'cy'); INSERT INTO w VALUES (3, 'cy')
!CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); ALTER TABLE w ADD CHECK (k < 3 AND user IS NOT NULL); ALTER TABLE w DROP "user"; INSERT INTO w VALUES (3)
!CREATE TEMP TABLE w (k int PRIMARY KEY, "user" text, pi int, unknown int); INSERT INTO w VALUES (1, 'ada', 1, 5), (2, 'bob', 2, 6); INSERT INTO w VALUES (3); ALTER TABLE w ALTER "user" SET NOT NULL
!DELETE FROM t WHERE "user" <> 'ada'
SELECT k % 2 AS pi, count(*) FROM t GROUP BY pi; SELECT k % 2 AS "user", count(*) FROM t GROUP BY "user"
SELECT pi FROM generate_series(1, 2) pi; SELECT "user" FROM unnest(ARRAY['a']) "user"; SELECT user = current_user FROM unnest(ARRAY['a']) "user"
SELECT to_json("user")::text, "user"::text FROM t "user"
WITH RECURSIVE r(pi, "user") AS (SELECT 1, 2 UNION ALL SELECT pi + 1, "user" FROM r WHERE pi < 3) TABLE r
SELECT k FROM t ORDER BY current_date - k
CREATE TEMP TABLE w (days int CHECK (make_interval(days => days) < '9 days')); ALTER TABLE w RENAME days TO d; INSERT INTO w VALUES (1)
CREATE TEMP TABLE w (year int, d date CHECK (extract(year FROM d) = year)); ALTER TABLE w RENAME year TO day; INSERT INTO w VALUES (2026, '2026-01-02')
SELECT v FROM t, jsonb_array_elements_text('["x"]') v; SELECT n FROM t, unnest(ARRAY[5]) n(x)
SELECT (SELECT max(n) FROM t) FROM unnest(ARRAY[5]) n
