CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy')
CREATE TYPE color AS ENUM ('red', 'ok')
!CREATE TYPE mood AS ENUM ()
CREATE TABLE p (id int PRIMARY KEY, m mood DEFAULT 'ok'::mood, c public.color)
!CREATE TABLE mood (x int)
!CREATE TABLE bad (m mood DEFAULT 'nope')
INSERT INTO p VALUES (1, 'happy', 'red'), (2, 'sad', 'ok'), (3, DEFAULT, NULL), (4, NULL, NULL) RETURNING *
!INSERT INTO p VALUES (5, 'HAPPY')
!INSERT INTO p VALUES (5, 1)
!UPDATE p SET m = c
!SELECT * FROM p WHERE m = 'nope'
!SELECT * FROM p WHERE m = c
!SELECT m FROM p UNION SELECT c FROM p
!SELECT * FROM p WHERE m IN (SELECT c FROM p)
!SELECT greatest(m, 'x'::text) FROM p
!SELECT m::int FROM p
!SELECT sum(m) FROM p
!SELECT * FROM mood
!DROP TABLE mood
SELECT m, m > 'ok', m::text > 'ok', m BETWEEN 'sad' AND 'ok', m IN ('sad', 'happy'), m IS DISTINCT FROM 'ok' FROM p ORDER BY m
SELECT min(m), max(m), count(DISTINCT m), array_agg(m ORDER BY m DESC), string_agg(m::text, ',' ORDER BY m), jsonb_agg(m ORDER BY m) FROM p
SELECT greatest(m, 'ok'), least(m, 'ok'), coalesce(m, 'sad'), nullif(m, 'ok'), CASE m WHEN 'ok' THEN 'happy' ELSE m END AS x FROM p ORDER BY x, id
SELECT m, count(*) FROM p GROUP BY m HAVING m < 'happy' ORDER BY 1 DESC
SELECT m, rank() OVER (ORDER BY m), max(m) OVER (ORDER BY id DESC), lag(m) OVER (ORDER BY id) FROM p ORDER BY id
SELECT lag(m, 1, 'sad'::mood) OVER (ORDER BY id) FROM p ORDER BY 1
SELECT percentile_disc(0.1) WITHIN GROUP (ORDER BY m), mode() WITHIN GROUP (ORDER BY m) FROM p
SELECT m FROM p UNION SELECT 'ok' ORDER BY 1
SELECT * FROM (VALUES ('happy'), ('sad'::mood)) v (m) ORDER BY 1
SELECT a.id, b.id FROM p a JOIN p b ON a.m < b.m ORDER BY 1, 2
SELECT m FROM p a FULL JOIN p b USING (m) ORDER BY 1
SELECT id FROM p WHERE m > ALL (SELECT m FROM p WHERE id IN (2, 3)) AND 'ok' IN (SELECT m FROM p)
SELECT m = ANY ('{ok,sad}'), m < ANY (ARRAY['ok']::mood[]), m <> ALL (ARRAY['ok'::mood, 'sad']), (m, id) > ('ok', 0) FROM p ORDER BY id
SELECT enum_first(NULL::mood), enum_last(NULL::mood), enum_range(NULL::mood), enum_range('ok'::mood, NULL), ('{ok,sad}'::mood[])[2] < 'ok'
SELECT x FROM unnest(enum_range(NULL::mood)) x ORDER BY x DESC
SELECT pg_typeof(m), m || '!', concat(m, c), to_jsonb(m), to_jsonb(p), ROW(m, 1) FROM p WHERE id = 1
PREPARE above AS SELECT id FROM p WHERE m > $1 AND m <> ALL ($2) ORDER BY m
EXECUTE above ('sad', '{sad}')
CREATE UNIQUE INDEX ON p (m)
ALTER TYPE mood ADD VALUE 'fine' AFTER 'ok'
ALTER TYPE mood ADD VALUE 'zero' BEFORE 'sad'
ALTER TYPE mood ADD VALUE IF NOT EXISTS 'ok'
!ALTER TYPE mood ADD VALUE 'ok'
!ALTER TYPE mood ADD VALUE 'x' AFTER 'nope'
INSERT INTO p VALUES (5, 'fine'), (6, 'zero')
INSERT INTO p VALUES (7, 'fine') ON CONFLICT (m) DO UPDATE SET c = 'red' RETURNING *
EXECUTE above ('zero', '{ok}')
SELECT m FROM p WHERE m >= 'sad' AND m < 'happy' ORDER BY m DESC
CREATE TABLE q AS SELECT id, m FROM p
ALTER TABLE q ADD n mood DEFAULT 'ok', ADD FOREIGN KEY (m) REFERENCES p (m)
!CREATE TABLE bad (c color REFERENCES p (m))
ALTER TYPE mood RENAME VALUE 'ok' TO 'meh'
INSERT INTO q (id) VALUES (9)
!DELETE FROM p WHERE m = 'meh'
UPDATE q SET n = p.m FROM p WHERE p.id = q.id AND p.id = 1 RETURNING p.m, q.n
CREATE VIEW v AS SELECT * FROM q
SELECT * FROM v ORDER BY m, id
DROP VIEW v
CREATE TEMP TABLE t (LIKE p INCLUDING ALL)
INSERT INTO t SELECT * FROM p
SELECT id FROM t WHERE m = 'meh' OR m > 'fine' ORDER BY m
DROP TABLE t, q
SELECT enumlabel FROM pg_enum WHERE enumtypid = 'mood'::regtype ORDER BY enumsortorder
SELECT data_type, udt_name, column_default FROM information_schema.columns WHERE table_name = 'p' ORDER BY ordinal_position
ALTER TYPE color RENAME TO old_color
CREATE TYPE color AS ENUM ('ok', 'red')
!DROP TYPE old_color
ALTER TABLE p ALTER c TYPE color USING c::text::color
DROP TYPE old_color
SELECT c FROM p ORDER BY c
ALTER TABLE p ALTER c TYPE text
DROP TYPE IF EXISTS color, old_color
!SELECT 'ok'::color
