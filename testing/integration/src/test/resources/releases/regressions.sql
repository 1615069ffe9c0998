-- Statements that a release once broke, or that resemble those. The recorder runs each line on every release, over both protocols.
SELECT count(*) FROM WATCH_SUBTREE('/', NULL)
SELECT count(*) FROM WATCH_SUBTREE('/', CAST(NULL AS BIGINT))
SELECT count(*) FROM SUBTREE('/a', NULL)
SELECT count(*) FROM SUBTREE('/a', NULL::bigint)
SELECT count(*) FROM SUBTREE('/a', snapshot => NULL)
SELECT count(*) FROM READDIRPLUS('/a', NULL)
SELECT count(*) FROM READDIRPLUS('/a', snapshot => NULL)
SELECT count(*) FROM READDIRPLUS('m', 33554432, NULL)
SELECT count(*) FROM DU('/a', NULL)
SELECT INODE_OF('/a', NULL)
SELECT PATH_OF(33554432, NULL)
INSERT INTO entries (mount, parent, name) VALUES (NULL, 16777216, 'n')
INSERT INTO entries (mount, parent, name) VALUES (NULL, 16777216, 'n'), ('m', 16777216, 'o')
INSERT INTO entries (mount, parent, name) VALUES (CAST(NULL AS VARCHAR), 16777216, 'n')
INSERT INTO entries (mount, parent, name) SELECT NULL, 16777216, 'n'
INSERT INTO dentries (mount, parent, name) VALUES (NULL, 16777216, 'n')
INSERT INTO xattrs (mount, inode, name, text) VALUES (NULL, 33554432, 'user.a', 'b')
INSERT INTO quotas (mount, scope, limit_bytes) VALUES (NULL, 33554432, 100000)
INSERT INTO quotas (mount, scope, limit_bytes) VALUES ('m', NULL, 100000)
INSERT INTO entries (parent, name, type, mode, uid, gid, size, mtime) VALUES (16777216, 'n', NULL, NULL, NULL, NULL, NULL, NULL)
SELECT count(*) FROM entries WHERE mtime > CURRENT_DATE - '7'
SELECT DATE '2020-03-10' - '7', DATE '2020-03-10' + '7', '7' + DATE '2020-03-10'
SELECT DATE '2020-03-10' - '2020-03-01'
SELECT repeat('#', sum(size) / 1024) FROM entries
SELECT left('abcdefghij', sum(size) / 1024), right('abcdefghij', sum(size) / 1024), substring('abcdefghij', sum(size) / 1024) FROM entries
SELECT lpad('a', sum(size) / 1024, '.'), rpad('a', sum(size) / 1024, '.'), chr(65 + sum(size) / 1024) FROM entries
SELECT DATE '2020-03-10' + sum(size) / 1024, to_hex(sum(size) / 1024), pg_size_pretty(sum(size) / 7) FROM entries
SELECT sum(size) WITHIN DISTINCT (inode) FROM entries
SELECT type, count(*) WITHIN DISTINCT (inode), sum(size) WITHIN DISTINCT (mount, inode) FILTER (WHERE size > 5) FROM entries GROUP BY type
SELECT name /* all of /data/* */ FROM entries WHERE size = 7
SELECT name /* all of /data/* */ FROM entries /* but not /tmp/* */ WHERE size = 7 /* one */
SELECT 1 /* outer /* inner */ outer */ + 1
SELECT /*+ no_hint */ 1
SELECT string_to_array('a,b', ',') || '!', parse_ident('a.b') || '!', ARRAY(SELECT 1) || '!'
SELECT length(string_to_array('a,b', ',')), upper(parse_ident('a.b'))
SELECT a - b, '9' - b, to_char(a, 'FM999') FROM (SELECT size::text AS a, uid::text AS b FROM entries WHERE name = 'top') t
SELECT coalesce(max(mtime), 0) FROM entries WHERE name = 'missing'
SET search_path = myschema, public
SET search_path = myschema
SET search_path = all_mounts, nokv
SET SCHEMA 'other'
SET TimeZone = 'PST'
SET extra_float_digits = 0
SET DateStyle = 'German'
SET IntervalStyle = 'iso_8601'
SET bytea_output = 'escape'
SET work_mem = '256MB'
SET client_encoding = 'LATIN1'
SET standard_conforming_strings = off
SET myapp.tenant = 'a'
SET default_transaction_isolation = 'serializable'
SET tcp_keepalives_idle = 60
SET password_encryption = 'md5'
SET quote_all_identifiers = on
SET backslash_quote = off
SET session_authorization = 'alice'
