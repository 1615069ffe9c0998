SELECT mode() WITHIN GROUP (ORDER BY extension), mode() WITHIN GROUP (ORDER BY extension DESC), mode() WITHIN GROUP (ORDER BY size) FILTER (WHERE uid = 9) FROM files WHERE type = 'FILE'
SELECT uid, mode() WITHIN GROUP (ORDER BY xattrs ->> 'user.label'), mode() WITHIN GROUP (ORDER BY mode) FROM files GROUP BY uid
!SELECT mode(size) FROM files
SELECT percentile_disc(ARRAY[0.5, 0.9]) WITHIN GROUP (ORDER BY size), percentile_cont(ARRAY[0, 0.25, NULL, 1]) WITHIN GROUP (ORDER BY size DESC) FROM files
SELECT uid, percentile_disc(ARRAY[[0.1, 0.2], [0.8, 0.9]]) WITHIN GROUP (ORDER BY name), (percentile_cont('{0.5, 0.75}'::float8[]) WITHIN GROUP (ORDER BY mtime - TIMESTAMPTZ '2026-01-01 00:00Z'))[2] FROM files GROUP BY 1
SELECT unnest(percentile_disc(ARRAY[0.5, 0.9]) WITHIN GROUP (ORDER BY mtime)) FROM files
SELECT percentile_disc(ARRAY[0.5]) WITHIN GROUP (ORDER BY size), percentile_cont(NULL::float8) WITHIN GROUP (ORDER BY size) FROM files WHERE uid = 9
!SELECT percentile_cont(ARRAY[0.5, 2]) WITHIN GROUP (ORDER BY size) FROM files
!SELECT percentile_cont(0.5) FROM files
SELECT count(DISTINCT (uid, gid)), count(DISTINCT ROW(uid, extension)) FILTER (WHERE size > 9000), count((uid, gid)), count(DISTINCT uid) FROM files
SELECT k % 2, count(DISTINCT (v, NULL::int)) FROM t GROUP BY 1 HAVING count(DISTINCT (v, n)) > 0
SELECT pg_size_bytes('1 kB'), pg_size_bytes(' -1.5gb '), pg_size_bytes('12'), pg_size_bytes('.5e1 bytes'), pg_size_bytes('2PB'), pg_size_bytes('3 B'), pg_size_bytes(NULL)
SELECT count(*) FROM files WHERE size > pg_size_bytes('10 kB')
!SELECT pg_size_bytes('1 KiB')
!SELECT pg_size_bytes('9000 PB')
SELECT string_agg(name, ',' ORDER BY name) FILTER (WHERE uid = 1) FROM files
!SELECT f.n FROM files d RIGHT JOIN LATERAL (SELECT d.size AS n) f ON true
-- Floating-point numbers are summed first and divided last.
SELECT avg(x), var_pop(x), var_samp(x), stddev(x), stddev_pop(x) FROM unnest('{1,1,1,1,1,1,1,1,1,0}'::float8[]) x
SELECT avg(x), var_pop(x), var_samp(x), stddev(x), stddev_pop(x) FROM unnest('{1,1,0,1,1,1,1,1,1,1}'::float8[]) x
SELECT avg(x) OVER w, variance(x) OVER w FROM unnest('{0,1,1,1,1,1,1,1,1,1,0.1,7}'::float8[]) WITH ORDINALITY u(x, i) WINDOW w AS (ORDER BY i ROWS 9 PRECEDING)
SELECT avg(x), sum(x), var_pop(x), regr_avgx(x, x) FROM unnest('{Infinity,1}'::float8[]) x
SELECT var_pop(x), covar_pop(x, 1), regr_sxx(1, x), regr_syy(1, x) FROM unnest('{Infinity}'::float8[]) x
SELECT avg(x), max(x), min(x) FROM unnest('{1,NaN,2}'::float8[]) x
SELECT avg(x), sum(x), sum(x) = 0.3::real FROM unnest('{0.1,0.2}'::real[]) x
-- A NULL separator is empty.
SELECT string_agg(v, NULL ORDER BY k), string_agg(DISTINCT v, NULL), string_agg(v::bytea, NULL ORDER BY k) FROM t
SELECT string_agg(k::text, v ORDER BY k), string_agg(v, ',') FILTER (WHERE k = 3) FROM t
SELECT string_agg(k::text, v) OVER (ORDER BY k), string_agg(v, NULL) OVER (ORDER BY k DESC) FROM t
SELECT array_agg(v ORDER BY k), jsonb_object_agg(k, v), json_agg(v ORDER BY k), percentile_cont(NULL::float8) WITHIN GROUP (ORDER BY k) FROM t
