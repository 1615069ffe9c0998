-- UUIDs.
SELECT md5(path)::uuid FROM files WHERE uid = 1
SELECT name FROM files ORDER BY md5(path)::uuid
SELECT uuid 'A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11', '{a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11}'::uuid::text, 'a0ee-bc99-9c0b-4ef8-bb6d-6bb9-bd38-0a11'::uuid, pg_typeof(gen_random_uuid()::uuid)::text
SELECT count(*), count(DISTINCT md5(extension)::uuid) FROM files WHERE md5(path)::uuid > '80000000-0000-0000-0000-000000000000'
SELECT array_agg(md5(v)::uuid ORDER BY k), jsonb_agg(md5(v)::uuid ORDER BY k), string_agg('id:' || md5(v)::uuid, ',' ORDER BY k) FROM t
SELECT a.k, coalesce(md5(a.v)::uuid, '00000000-0000-0000-0000-000000000000') FROM t a LEFT JOIN t b ON md5(a.v)::uuid = md5(b.v)::uuid
SELECT md5(v)::uuid FROM t UNION SELECT '0cc175b9-c0f1-b6a8-31c3-99e269772661'
SELECT k FROM t WHERE md5(v)::uuid IN ('0cc175b9-c0f1-b6a8-31c3-99e269772661', '00000000-0000-0000-0000-000000000000') OR md5(v)::uuid = ANY ('{92eb5ffe-e6ae-2fec-3ad7-1c777531578f}')
CREATE TEMP TABLE u (id uuid DEFAULT gen_random_uuid(), v text); INSERT INTO u (v) VALUES ('a'), ('b'); SELECT count(DISTINCT id) FROM u
CREATE TEMP TABLE u (id uuid PRIMARY KEY, more uuid[]); INSERT INTO u SELECT md5(path)::uuid, ARRAY[md5(name)::uuid] FROM files; SELECT * FROM u WHERE id >= md5('/d')::uuid ORDER BY id
!SELECT 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a1'::uuid
!SELECT 'a0eebc9-99c0b-4ef8-bb6d-6bb9bd380a11'::uuid
!SELECT md5(path)::uuid + 1 FROM files
-- Special times.
SELECT count(*) FROM files WHERE mtime > '-infinity' AND mtime < 'infinity'
SELECT count(*) FROM files WHERE mtime > 'epoch' AND mtime <> 'today' AND mtime <> 'yesterday'
SELECT 'tomorrow'::date - 'yesterday'::date, TIMESTAMP 'today 10:30' - TIMESTAMP 'today', 'today'::timestamptz = current_date
SELECT 'infinity'::timestamptz, '-Infinity'::timestamp, 'infinity'::date, 'infinity'::date::timestamptz, '-infinity'::timestamptz::date, 'infinity'::timestamptz(0), ARRAY['infinity'::date], to_json('-infinity'::timestamptz)
SELECT 'infinity'::timestamptz + INTERVAL '1 day', 'infinity'::date - 1, '-infinity'::date + TIME '10:00', date_trunc('day', 'infinity'::timestamptz), to_char('infinity'::date, 'YYYY'), 'infinity'::timestamptz AT TIME ZONE 'Asia/Tokyo', date_bin('1 day', 'infinity'::timestamptz, '2026-01-01')
SELECT isfinite(mtime), isfinite('infinity'::date), isfinite(INTERVAL '1 day'), least(mtime, 'infinity'), coalesce(nullif(mtime, mtime), 'infinity') FROM files WHERE uid = 1
CREATE TEMP TABLE u (k int, until timestamptz DEFAULT 'infinity', day date UNIQUE); INSERT INTO u (k, day) VALUES (1, 'infinity'), (2, '2026-01-01'), (3, '-infinity'); SELECT *, count(*) OVER (ORDER BY day RANGE INTERVAL '1 day' PRECEDING) FROM u ORDER BY day
-- Abbreviations of time zones.
SELECT mtime AT TIME ZONE 'CET', mtime AT TIME ZONE 'PST' FROM files WHERE uid = 1
SELECT z, TIMESTAMPTZ '2026-07-01 12:00Z' AT TIME ZONE z, TIMESTAMP '2026-01-01 12:00' AT TIME ZONE lower(z), ('2026-07-01 12:00 ' || z)::timestamptz FROM unnest('{HST,AKST,PST,AKDT,MST,PDT,CST,MDT,EST,CDT,COT,PET,AST,EDT,BOT,NST,ADT,BRT,UYT,NDT,BRST,UTC,UCT,GMT,ZULU,WET,CET,MET,MEZ,BST,WAT,WETDST,CEST,MEST,MESZ,EET,SAST,IST,EEST,EAT,IDT,PKT,NPT,ICT,HKT,AWST,MYT,PHT,JST,KST,ACST,AEST,ACDT,AEDT,NZST,NZDT}'::text[]) z
SELECT TIMESTAMPTZ '2026-07-01 12:00 cet', TIMESTAMPTZ '2026-07-01 12:00Z' AT TIME ZONE 'Japan', date_trunc('day', TIMESTAMPTZ '2026-07-01 22:30Z', 'CET')
!SELECT mtime AT TIME ZONE 'NOPE' FROM files
