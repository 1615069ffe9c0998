-- Less common statements, and more mistakes.
SELECT DISTINCT (uid, gid) FROM files
SELECT quote_literal(name), quote_ident(name), to_number('1,234', '9,999'), normalize(name), bit_length(name), char_length(name) FROM files WHERE uid = 1
SELECT pg_input_is_valid('12', 'integer'), pg_input_is_valid('x', 'numeric')
SELECT count(*) FROM files WHERE random(1, 10) BETWEEN 1 AND 10
SELECT count(*) FROM files WHERE xattrs @? '$."user.label" ? (@ == "cat")'
SELECT jsonb_path_query_first(xattrs, '$."user.label"') FROM files
SELECT json_object('a': size), json_array(uid, gid) FROM files WHERE uid = 1
SELECT (jsonb_each_text(xattrs)).* FROM files WHERE uid = 1
SELECT count(*) FROM files WHERE tstzrange('2026-01-05', '2026-01-09') @> mtime
SELECT clock_timestamp() >= now(), statement_timestamp() IS NOT NULL, transaction_timestamp() IS NOT NULL
SELECT path, count(*) OVER (ORDER BY uid GROUPS 1 PRECEDING) FROM files
SELECT path, string_agg(name, ',') FILTER (WHERE size > 9000) OVER (PARTITION BY uid ORDER BY path) FROM files
SELECT path, array_agg(uid) FILTER (WHERE size > 9000) OVER (ORDER BY path) FROM files
SELECT row_number() OVER (), rank() OVER (), dense_rank() OVER (PARTITION BY n) FROM t
SELECT k, sum(n) OVER a, sum(k) OVER b, max(k) OVER (a ROWS 1 PRECEDING) FROM t WINDOW a AS (ORDER BY k), b AS (ORDER BY k)
SELECT k, lag(k) OVER (), lead(v) OVER (ORDER BY k ROWS UNBOUNDED PRECEDING), ntile(2) OVER () FROM t
SELECT path, count(*) OVER (ORDER BY size RANGE BETWEEN 2000 PRECEDING AND 2000 FOLLOWING) FROM files
SELECT a, v FROM (SELECT k, v FROM t) AS x(a)
WITH x(a) AS (SELECT k, v FROM t) SELECT a, v FROM x
SELECT path FROM files WHERE (size, path) = (SELECT size, path FROM files ORDER BY 1 DESC, 2 LIMIT 1)
SELECT t FROM t
SELECT ROW(k, v), (k, n)::text FROM t
SELECT array_agg((k, v)) FROM t
SELECT cardinality(array_sample(ARRAY[1, 2, 3], 2)), cardinality(array_shuffle(ARRAY[1, 2])), array_fill(0, ARRAY[2])
!CREATE TEMP TABLE u (size bigint CHECK (size >= 0)); INSERT INTO u VALUES (NULL), (1); INSERT INTO u VALUES (-1)
COMMENT ON TABLE t IS 'x'
-- Rows as values.
SELECT t, t::text, md5(t::text) AS hash FROM t ORDER BY 1
SELECT (name, '', 'a "b" \c', NULL, mtime, ARRAY[uid, gid], (uid, size > 0), xattrs) FROM files WHERE uid = 1
SELECT (size, name) AS r FROM files ORDER BY r DESC
SELECT m, f.name FROM files f LEFT JOIN manifest m USING (path) WHERE uid = 0
SELECT to_jsonb(r), row_to_json(r), r::text FROM (SELECT t AS r FROM t) s
SELECT array_agg(t ORDER BY k DESC), array_agg(DISTINCT (n > 10, 1)) FROM t
SELECT (SELECT k FROM manifest k LIMIT 1) FROM t
SELECT k FROM t WHERE (k, n) > (SELECT 1, 10) OR (k, v) <> (SELECT k, v FROM t WHERE false)
!SELECT k FROM t WHERE (k, n) = (SELECT k, n FROM t)
SELECT * FROM (VALUES (1, 2, 3)) v(a), (SELECT k, n + 1 AS m FROM t ORDER BY k LIMIT 1) s(b)
-- JSON paths and constructors.
SELECT p, jsonb_path_query_array('{"a": [1, 2.5, {"b": "x"}, [3]], "c": {"b": null, "d": "Xy"}, "e": "1.50"}', p::jsonpath) FROM unnest(ARRAY['$', '$.a[*]', '$.a.b', '$.a[0, 2 to last]', '$.a[last - 1].b', '$.a[9]', '$.c[0].*', '$.**.b', 'strict $.**.b', '$.a ? (@ > 1)', '$.a[*] ? (@.type() == "number" && !(@ == 1))', '$.a.size()', '$.e.double() * 2', '$.e.number()', '-$.a[0 to 1]', '$.a[1].floor() + $.a[1].ceiling() % 2', '$.a[0] / 3', '$.c ? (@.b == null).d', '$.c.d ? (@ like_regex "^x" flag "i" || @ starts with "q")', '$ ? (exists(@.nope)).e', '$.a[*] ? ((@ > 0) is unknown)', '$.a[*] > 2', 'strict $.a[*] > 2', '$.c.b != 1', '$."c"."d"']) p
SELECT name, v FROM files, jsonb_path_query(xattrs, '$.* ? (@.double() > $min)', '{"min": 1.5}') v
SELECT xattrs @@ '$."user.label" == "cat"', xattrs @? 'strict $."user.label"', jsonb_path_exists(xattrs, '$."user.score"'), jsonb_path_match(xattrs, 'exists($.x)'), jsonb_path_query_first(xattrs, 'strict $.x', '{}', true) FROM files
!SELECT jsonb_path_query('{}', 'strict $.a')
!SELECT jsonb_path_query('[1]', 'strict $[1]')
!SELECT jsonb_path_query('[1]', '$[0] / 0')
!SELECT jsonb_path_query('[1]', '$ ? (@ > $x)')
!SELECT jsonb_path_query('[1]', '$ ? (@ >')
!SELECT jsonb_path_match('[1]', '$[0]')
SELECT json_object('k' VALUE k, 'v': v), json_array(k, v), json_object(), json_object('{a, 1}') FROM t
-- Other functions.
SELECT to_number('-12,454.85', '99G999D9'), to_number('12.5-', '999D99S'), to_number('$1,234.50', 'L9,999.99'), to_number('<42>', '99PR'), to_number(' 007', '0000')
SELECT length(normalize(U&'a\0301')), length(normalize(U&'\00E1', NFD)), normalize(U&'\FB01', NFKC)
SELECT pg_input_is_valid('2026-02-30', 'date'), pg_input_is_valid('today', 'timestamptz'), pg_input_is_valid('99999999999', 'int'), pg_input_is_valid('{', 'jsonb'), pg_input_is_valid(md5('a'), 'uuid')
SELECT min(r), max(r), count(DISTINCT r), min(random(5, 5)) FROM (SELECT random(-2, 2) AS r FROM generate_series(1, 500)) s
SELECT count(DISTINCT a), bool_and(a @> ARRAY[1, 2, 3]) FROM (SELECT array_shuffle(ARRAY[1, 2, 3]) AS a FROM generate_series(1, 500)) s
!SELECT random(2, 1)
!SELECT array_sample(ARRAY[1], 2)
SELECT k, array_agg(v) FILTER (WHERE k <> 2) OVER (ORDER BY k ROWS 1 PRECEDING), round(stddev(n) FILTER (WHERE k > 1) OVER (), 2) FROM t
CREATE INDEX ON manifest (path text_pattern_ops)
-- Frames of groups, and tests of ranges.
SELECT path, sum(size) OVER w, first_value(uid) OVER w, count(*) OVER (ORDER BY uid GROUPS BETWEEN 2 PRECEDING AND 1 PRECEDING), count(*) OVER (ORDER BY uid RANGE BETWEEN 2 PRECEDING AND 1 PRECEDING) FROM files WINDOW w AS (PARTITION BY type ORDER BY uid DESC, extension GROUPS BETWEEN 1 FOLLOWING AND 2 FOLLOWING)
SELECT size, count(*) OVER (w GROUPS BETWEEN CURRENT ROW AND 3 FOLLOWING), count(*) OVER (w RANGE BETWEEN CURRENT ROW AND 3 FOLLOWING), count(*) OVER (w GROUPS UNBOUNDED PRECEDING), coalesce(max(uid) OVER (w GROUPS BETWEEN 1 PRECEDING AND 1 PRECEDING), -1) FROM files WINDOW w AS (ORDER BY size)
!SELECT count(*) OVER (GROUPS 1 PRECEDING) FROM t
!SELECT count(*) OVER (ORDER BY k GROUPS -1 PRECEDING) FROM t
SELECT k, b, int4range(1, 3, b) @> k, n <@ int4range(NULL, 20, b), int8range(1, k + 1, b) && int8range(k, 4, b), numrange(1, k, b) && numrange(1.5, NULL), int4range(1, 2, b) && int4range(NULL, NULL), int4range(1, 2) @> NULL::int FROM t, unnest(ARRAY['[)', '[]', '(]', '()']) b
SELECT name FROM files WHERE daterange('2026-01-05', 'infinity', '(]') @> mtime::date AND tstzrange(mtime, mtime + INTERVAL '2 days') && tstzrange('2026-01-01', '2026-01-20') AND tsrange('2026-01-01', NULL) @> mtime::timestamp
!SELECT int4range(2, 1) @> 1
SELECT a.k, b.k FROM t a, LATERAL (SELECT k FROM t ORDER BY k DESC LIMIT nullif(a.k, 2) OFFSET nullif(a.k, 3) - 1) b
SELECT a.k, b.uid FROM t a LEFT JOIN LATERAL (SELECT uid FROM files ORDER BY uid FETCH FIRST (a.k * 5) ROWS WITH TIES) b ON b.uid > 0
SELECT k, ARRAY(SELECT DISTINCT ON (uid) uid FROM files ORDER BY uid LIMIT k), 2 IN (SELECT k FROM t b ORDER BY k LIMIT a.k - 1) FROM t a
SELECT a.k, c.k FROM t a JOIN (t b JOIN LATERAL (SELECT k FROM t ORDER BY k LIMIT a.k - b.k + 2 FOR UPDATE SKIP LOCKED) c ON b.k = 3) ON TRUE
SELECT uid, (SELECT count(*) FROM (SELECT 1 FROM t UNION ALL SELECT 2 LIMIT f.uid) u) FROM files f GROUP BY uid
!SELECT * FROM t a, LATERAL (SELECT 1 FROM t LIMIT k) b
CREATE TEMP TABLE u (id int PRIMARY KEY, extra json); INSERT INTO u VALUES (1, '{"a":  1}'), (2, '[]'); SELECT id, extra, count(*) FROM u, t GROUP BY id
CREATE TEMP VIEW a AS SELECT k FROM t; CREATE TEMP VIEW b AS SELECT k FROM a; ALTER VIEW a RENAME TO c; ALTER TABLE b RENAME TO d; SELECT * FROM c, d
