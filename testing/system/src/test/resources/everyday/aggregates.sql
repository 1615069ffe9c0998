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
