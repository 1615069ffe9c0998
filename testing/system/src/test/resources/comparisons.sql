-- RandomComparisonsTest runs each line in NoKV and in PostgreSQL. A line that starts with ! must fail.

-- Fractions in lists
CREATE TABLE rates (lr float8, r real, n numeric)
INSERT INTO rates VALUES (0.001, 0.1, 0.1), (0.01, 0.5, 0.5)
CREATE INDEX ON rates (lr)
SELECT lr FROM rates WHERE lr = ANY('{0.001,0.01}') ORDER BY 1
SELECT r IN (SELECT n FROM rates), n IN (SELECT r FROM rates), r IN (VALUES (0.1), (0.5)) FROM rates ORDER BY lr

-- Subqueries with other types of times
CREATE TABLE times AS SELECT date '2026-01-01' AS d, timestamp '2026-01-01' AS l, timestamptz '2026-01-01' AS z
SELECT z IN (SELECT l FROM times), l IN (SELECT z FROM times), z IN (SELECT d FROM times), d IN (SELECT l FROM times) FROM times
SELECT z = ANY (SELECT l FROM times), l <= ALL (SELECT z FROM times) FROM times
SELECT z = ANY (SELECT d FROM times), d >= ALL (SELECT l FROM times) FROM times

-- char(n)
CREATE TABLE codes (c char(5) PRIMARY KEY, d character DEFAULT 'x', e char(3) CHECK (e = ANY (ARRAY['a'::bpchar, 'b'::bpchar])), tags char(2)[], b bpchar)
INSERT INTO codes (c, e, tags, b) VALUES ('ab   ', 'a', '{"a "}', 'x '), ('abc', 'b  ', NULL, 'x'), ('', NULL, NULL, NULL)
SELECT c, d, e FROM codes WHERE c = 'ab' AND 'a' = ANY(tags) AND b = 'x'
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'codes'::regclass AND attnum > 0 ORDER BY attnum
SELECT data_type, udt_name, character_maximum_length FROM information_schema.columns WHERE table_name = 'codes' ORDER BY ordinal_position
!INSERT INTO codes VALUES ('ab')
!INSERT INTO codes VALUES ('abcdef')
!INSERT INTO codes (c, e) VALUES ('z', 'c')
INSERT INTO codes VALUES ('ab') ON CONFLICT (c) DO UPDATE SET d = 'y' RETURNING c, d, c = 'ab', length(c)
SELECT length(c), c || '.', upper(c), c::text, c::varchar(4), concat(c, '.'), to_json(c), c LIKE 'ab', c LIKE 'ab %', coalesce(e, 'q') FROM codes ORDER BY 1
SELECT c FROM codes WHERE c LIKE 'ab %'
SELECT min(c), max(c) = 'abc', string_agg(c, ',' ORDER BY c), array_agg(c ORDER BY c), count(DISTINCT b) FROM codes
SELECT c FROM codes WHERE c = ANY (ARRAY(SELECT c FROM codes)) ORDER BY 1
SELECT count(*) FROM (SELECT 'ab'::text UNION SELECT c FROM codes) u
SELECT count(*) FROM (SELECT c FROM codes EXCEPT SELECT 'ab') u
SELECT count(*) FROM (SELECT c FROM codes INTERSECT SELECT 'ab'::char(3)) u
SELECT count(*) FROM (SELECT c FROM codes UNION ALL SELECT 'ab') u WHERE c = 'ab'
SELECT 'ab'::text = ANY (ARRAY(SELECT c FROM codes)), 'ab' = ANY (array_agg(c)) FROM codes
SELECT c, x = 'ab', (ARRAY[c])[1] = 'ab' FROM codes, unnest(ARRAY[c]) x ORDER BY 1
SELECT c FROM codes UNION SELECT c FROM codes ORDER BY 1
SELECT c, a.d FROM codes a FULL JOIN codes b USING (c) ORDER BY 1
SELECT d, string_agg(DISTINCT c, ',') FROM codes GROUP BY d ORDER BY string_agg(DISTINCT c, ',')
SELECT CASE WHEN d = 'x' THEN c ELSE e END, nullif(c, 'ab'), greatest(c, e), lag(c) OVER (ORDER BY c) = 'ab' FROM codes ORDER BY codes.c
SELECT coalesce(e, 'a')::text, count(*) FROM codes GROUP BY coalesce(e, 'a') ORDER BY 1
SELECT count(DISTINCT coalesce(e, 'a')), (SELECT count(*) FROM (SELECT DISTINCT CASE WHEN e IS NULL THEN 'a' ELSE e END FROM codes) s) FROM codes
SELECT count(*) OVER (PARTITION BY coalesce(e, 'a')), rank() OVER (ORDER BY coalesce(e, 'a')) FROM codes ORDER BY c
SELECT count(*) FROM (SELECT coalesce(e, 'a') FROM codes UNION SELECT coalesce(e, 'b') FROM codes) s
SELECT array_agg(c) @> '{ab}', array_agg(c) && '{"ab "}', array_position(array_agg(c ORDER BY c), 'ab'), cardinality(array_remove(array_agg(c), 'ab')) FROM codes
SELECT t, p, t SIMILAR TO p FROM unnest(ARRAY['12', 'dd', 'a_b', 'a.b', 'a-', ']', '%']) t, unnest(ARRAY['\d+', '\D\S', '[\w]+', '[[:alpha:]_]+', '[a\-z]+', '[]%]', '[^]_]%', '[a]_', 'a\__']) p ORDER BY 1, 2
SELECT substring('ab' FROM '[*?]|a|ab'), substring('ab' FROM '\+?(a|ab)'), substring('aa' FROM '[a]+?')
SELECT p, regexp_replace(E'ab\nc-]x', p, '_', 'gn') FROM unnest(ARRAY['[^x]+', '[^]]+', '[^-a]+', '\[^x]']) p ORDER BY 1
!SELECT 'a' ~ '[[=nothing=]]'
!SELECT 'a' ~ '[x[.nothing.]]'
SELECT '1.7 s'::interval(0)::text, (interval '1 month 2 days 1.26 s')::interval(1)::text, '1:02'::interval(3)::text
!DELETE FROM codes WHERE e = (SELECT max(e) FROM (VALUES (1)) v (n))
!SELECT c, (SELECT count(codes.e) FROM (VALUES (1)) v (n)) FROM codes
!SELECT c FROM codes WHERE EXISTS (SELECT 1 FROM (VALUES (1)) v (n) HAVING count(e) > 0)
!CREATE VIEW latest AS SELECT c FROM codes WHERE e = (SELECT max(e) FROM (VALUES (1)) v (n))
SELECT (SELECT sum(n + length(c)) + count(e) FILTER (WHERE n = 1) FROM (VALUES (1)) v (n)), (SELECT count(e) OVER ()) FROM codes ORDER BY c
WITH RECURSIVE r (c) AS (SELECT c FROM codes WHERE c = 'ab' UNION SELECT k.c FROM codes k JOIN r ON k.c > r.c) SELECT c FROM r ORDER BY 1
UPDATE codes SET tags = tags || 'b'::char(2) WHERE c = 'ab' RETURNING 'b ' = ANY(tags)
MERGE INTO codes USING (VALUES ('ab')) s (k) ON c = k WHEN MATCHED THEN UPDATE SET e = 'b'
CREATE VIEW short_codes AS SELECT c FROM codes
SELECT c FROM short_codes WHERE c = 'ab'
DROP VIEW short_codes
CREATE TABLE uses (c char(7) REFERENCES codes ON UPDATE CASCADE, v varchar(9) REFERENCES codes ON UPDATE CASCADE ON DELETE CASCADE)
CREATE INDEX ON uses (c)
CREATE INDEX ON uses (v)
INSERT INTO uses VALUES ('ab', 'ab'), (NULL, 'abc '), (NULL, 'abc')
!INSERT INTO uses VALUES ('zz', NULL)
UPDATE codes SET c = 'cd' WHERE c = 'ab'
DELETE FROM codes WHERE c = 'abc'
SELECT * FROM uses
UPDATE uses SET v = NULL
!DELETE FROM codes WHERE c = 'cd'
CREATE TABLE words (w text PRIMARY KEY, c char(4) REFERENCES words ON DELETE SET NULL)
INSERT INTO words VALUES ('a', NULL), ('a ', NULL), ('b', 'a')
DELETE FROM words WHERE w = 'a '
SELECT * FROM words ORDER BY w
DELETE FROM words WHERE w = 'a'
SELECT * FROM words
CREATE TABLE copies (LIKE codes)
INSERT INTO copies SELECT * FROM codes
ALTER TABLE copies ALTER c TYPE char(7), ALTER e TYPE text, ALTER d SET NOT NULL
ALTER TABLE copies ADD f char(3) DEFAULT 'f'
ALTER TABLE copies RENAME f TO g
SELECT c, d, e, g, g = 'f' FROM copies ORDER BY c
ALTER TABLE copies ALTER e TYPE char(2), ALTER c TYPE varchar(7)
SELECT c, e FROM copies ORDER BY c

-- The details of violations, and the settings of older dumps
CREATE TABLE people ("firstName" text, age int, UNIQUE ("firstName", age))
!INSERT INTO people VALUES ('Ada', 3), ('Ada', 3)
SET default_with_oids = false
!SET default_with_oids = true

-- Padding in sort keys and in whole arrays
CREATE TABLE uneven (i int PRIMARY KEY, a char(2), b char(4))
INSERT INTO uneven VALUES (1, NULL, 'a'), (2, 'a', NULL), (3, NULL, 'a')
SELECT i FROM uneven ORDER BY coalesce(a, b), i
SELECT i FROM uneven ORDER BY coalesce(a, b), i LIMIT 1 FOR UPDATE
SELECT DISTINCT ON (coalesce(a, b)) i FROM uneven ORDER BY coalesce(a, b), i
SELECT count(*) FROM (SELECT i FROM uneven ORDER BY coalesce(a, b) FETCH FIRST 1 ROW WITH TIES) t
SELECT array_agg(a) = '{a}', array_agg(a) IN ('{a}', '{b}'), array_agg(a) IS DISTINCT FROM NULL FROM uneven WHERE i = 2
SELECT '{a,NULL}'::char(2)[] = '{a,NULL}'::char(3)[], ARRAY(SELECT a FROM uneven WHERE i = 2) > '{a}'
SELECT '{a}'::char(2)[] IN (SELECT array_agg(b) FROM uneven GROUP BY i)

-- The types and precisions of the clock functions
SELECT pg_typeof(localtimestamp), localtimestamp = now()::timestamp, extract(epoch FROM localtimestamp) > extract(epoch FROM now())
SELECT current_timestamp(0) = now()::timestamptz(0), localtime(0) = now()::time(0), localtimestamp(1) = now()::timestamp(1)
SELECT t.localtimestamp = v.x FROM (SELECT localtimestamp, count(*) FROM uneven) t, (VALUES (localtimestamp)) v (x)
CREATE TABLE stamps (a timestamp DEFAULT localtimestamp, b timestamptz DEFAULT localtimestamp, c timestamptz DEFAULT current_timestamp(0))
INSERT INTO stamps DEFAULT VALUES RETURNING a = localtimestamp, a = b, c = date_trunc('second', c)
CREATE VIEW recent_stamps AS SELECT localtimestamp AS t, localtimestamp(0) AS s FROM stamps WHERE b > localtimestamp - interval '1 day'
SELECT pg_typeof(t), t = localtimestamp, s = localtimestamp(0) FROM recent_stamps

-- Separators in SIMILAR TO, and patterns of to_char
SELECT 'ab' SIMILAR TO 'a\"b\"', 'a' SIMILAR TO 'a|b#"c#"' ESCAPE '#', '"' SIMILAR TO '[\"]', '"' SIMILAR TO '"'
SELECT to_char(timestamp '2021-01-03 14:05:06.007', 'FXFMDDth A.M. SSSS FMMS'), to_char(interval '30 hours', 'SSSS')

-- Columns that round intervals, or numbers outside their digits
CREATE TABLE rounded (n numeric(5, -2) PRIMARY KEY, f numeric(2, 4)[], i interval(0) DEFAULT '1.7 s', a interval(1)[])
INSERT INTO rounded VALUES (1250, '{0.00125,NULL}', '-2.5 s', '{0.26 s}') RETURNING *
INSERT INTO rounded (n) VALUES (1301), (49) ON CONFLICT (n) DO UPDATE SET i = excluded.i
!INSERT INTO rounded (n) VALUES (10000000)
ALTER TABLE rounded ADD m numeric(3, -1) DEFAULT 149
SELECT * FROM rounded ORDER BY n
SELECT n FROM rounded WHERE n IN (1300, 49)
ALTER TABLE rounded ALTER m TYPE numeric(3, -2), ALTER a TYPE interval(0)[]
UPDATE rounded SET n = n + 51, i = i / 3 WHERE n > 0 RETURNING *
CREATE TEMP TABLE rounded_copy (LIKE rounded)
SELECT format_type(atttypid, atttypmod), atttypmod FROM pg_attribute WHERE attrelid = 'rounded_copy'::regclass AND attnum > 0 ORDER BY attnum

-- Patterns
SELECT regexp_match('abc01234xyz', '(.*?)(\d+)(.*)'), regexp_match('abcd', '(a|ab)(c|bcd)(d*)'), 'ő' ~ '\x151', substring(E'a\nb' FROM '(?m)^.*$')
SELECT to_char(12, 'B999'), to_char(12, '999 kb'), to_char(12, 'c999 "KB"')

-- Casts to different lengths
SELECT count(*) FROM (SELECT 'a'::char(2) UNION SELECT 'a'::char(3)) s
SELECT count(*) FROM (SELECT 'a'::char(2) INTERSECT SELECT 'a'::char(3)) s
SELECT 'a'::char(2) UNION ALL SELECT 'a'::char(3)
SELECT count(DISTINCT c) FROM (VALUES ('a'::char(2)), ('a'::char(3))) v (c)
SELECT count(DISTINCT c::bpchar), count(DISTINCT CASE c WHEN 'a' THEN c::char(2) ELSE c::char(3) END) FROM (VALUES ('a'), ('a ')) v (c)

-- The fields of intervals
SELECT interval '1.7' second(0), '1.77'::interval second(1), '{1 day 2:00}'::interval day[], '{1.7}'::interval(0)[]
CREATE TABLE spans (a interval day PRIMARY KEY DEFAULT '9', b interval minute to second(1), c interval year, d interval hour[])
INSERT INTO spans VALUES ('3', '1:30', '2', '{1:30}'), ('1 day 2:03', '2.26', '14 mons', NULL), (DEFAULT, NULL, NULL, NULL)
INSERT INTO spans SELECT '4'
INSERT INTO spans VALUES (interval '3 days 1 hour') ON CONFLICT (a) DO UPDATE SET c = '5'
ALTER TABLE spans ADD e interval hour DEFAULT '2', ALTER b TYPE interval minute
SELECT * FROM spans ORDER BY a
SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'spans'::regclass AND attnum > 0 AND atttypmod >= 0 ORDER BY attnum

-- All columns in a row constructor, and padded delimiters
SELECT ROW(t.*)::text, ROW(0, t.*, t)::text, to_json(ROW(t.*, 3))::text, to_json(t.*)::text, (t.*)::text FROM (SELECT 1 AS a, 'x y' AS b) t
SELECT string_agg(s, ','::char(3)), string_agg(s, c ORDER BY s), string_agg(s, ', ') FROM (VALUES ('a', '-'::char(2)), ('b', '-'::char(2))) v (s, c)
SELECT string_agg(s, ','::char(3)) OVER (ORDER BY s) FROM (VALUES ('a'), ('b')) v (s) ORDER BY s

-- Sets beside DISTINCT ON
CREATE TABLE tagged (run int, step int, tags text[])
INSERT INTO tagged VALUES (1, 1, '{a}'), (1, 2, '{c,b,d}'), (2, 1, '{e}'), (2, 2, '{}'), (3, 1, '{g,f}')
SELECT DISTINCT ON (run) run, unnest(tags) FROM tagged ORDER BY run, step DESC
SELECT DISTINCT ON (run) upper(unnest(tags)) || step, count(*) OVER () FROM tagged ORDER BY run, step DESC, random() LIMIT 3 OFFSET 1
SELECT DISTINCT ON (run) run, generate_series(1, (SELECT t.step + 1)) FROM tagged t ORDER BY run DESC, step FETCH FIRST 1 ROW WITH TIES
SELECT DISTINCT ON (run) run, unnest(tags) AS tag FROM tagged ORDER BY run, tag
SELECT count(*) FROM (SELECT DISTINCT ON (run) run, unnest(tags) FROM tagged) t
SELECT tag FROM (SELECT DISTINCT ON (run) run, unnest(tags) AS tag FROM tagged ORDER BY run, step DESC) t WHERE tag <> 'c' ORDER BY tag

-- Deeply nested groups
SELECT 'a' ~ (repeat('(', 499) || 'a' || repeat(')', 499))
