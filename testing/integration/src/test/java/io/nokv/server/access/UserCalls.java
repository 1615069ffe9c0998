package io.nokv.server.access;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.nokv.proto.fsmeta.v1.CloseRequest;
import io.nokv.proto.fsmeta.v1.LookupRequest;
import io.nokv.proto.fsmeta.v1.SetXattrRequest;
import io.nokv.proto.fsmeta.v1.TransactRequest;
import io.nokv.proto.fsmeta.v1.TransactStep;
import io.nokv.sql.api.SqlFailure;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of call that the user makes: every RPC, statements on every table and function, and every HTTP path. */
final class UserCalls {
    static final ServiceDescriptor SERVICE = LookupRequest.getDescriptor().getFile().findServiceByName("FSMetadata");

    /** The calls whose client streams are understood. */
    static final Set<String> CLIENT_STREAMS = Set.of("Pipeline", "Watch", "CopyDatabase", "CopyCluster", "WriteBlobs",
            "ProbeBlobStore");

    /** Statements by table or function. A word behind a colon is a random parameter. Every table is also read as a whole. */
    static final Map<String, List<String>> STATEMENTS = Map.ofEntries(
            entry("mounts",
                    List.of("SELECT * FROM mounts WHERE mount = :mount", "DELETE FROM mounts WHERE mount = :mount",
                            "INSERT INTO mounts (mount) VALUES (:mount)")),
            entry("dentries", List.of("SELECT * FROM dentries WHERE parent = :directory AND name = :name",
                    "INSERT INTO dentries (inode, parent, name) VALUES (:inode, :directory, :newName)",
                    "DELETE FROM dentries WHERE parent = :directory AND name = :name")),
            entry("inodes", List.of("SELECT * FROM inodes WHERE inode IN (:inode, :inode)",
                    "UPDATE inodes SET size = size + 1 WHERE inode = :inode RETURNING *")),
            entry("entries", List.of("SELECT * FROM entries WHERE mount = :mount AND inode = :inode",
                    "SELECT parent, count(*), sum(size) FROM all_mounts.entries GROUP BY mount, parent ORDER BY 1, 2, 3",
                    "SELECT * FROM entries FOR SYSTEM_TIME AS OF CURRENT_TIMESTAMP - INTERVAL '0.05' SECOND",
                    "EXPLAIN ANALYZE SELECT name FROM entries WHERE parent = :directory AND size > 0",
                    "SELECT e.name, x.* FROM entries e JOIN xattrs x ON x.inode = e.inode WHERE e.parent = :directory",
                    "INSERT INTO entries (parent, name, type) VALUES (:directory, :newName, :type) RETURNING *",
                    "UPDATE entries SET parent = :directory WHERE inode = :inode RETURNING *",
                    "DELETE FROM entries WHERE inode = :inode RETURNING *")),
            entry("files", List.of("SELECT * FROM files WHERE path IN (:path, :path)",
                    "SELECT path FROM files WHERE path > :path ORDER BY path LIMIT 3",
                    "SELECT path FROM files WHERE path < :path ORDER BY path DESC LIMIT 3",
                    "EXPLAIN ANALYZE SELECT path FROM files WHERE starts_with(path, :directoryPath)",
                    "EXPLAIN ANALYZE SELECT path FROM files WHERE size = :small",
                    "SELECT path FROM files ORDER BY size DESC LIMIT 2",
                    "SELECT path FROM files TABLESAMPLE BERNOULLI (50) REPEATABLE (1) WHERE parent = :directory",
                    "SELECT f.* FROM (VALUES (CAST(:path AS text))) m(p) JOIN files f ON f.path = m.p",
                    "SELECT path FROM files FOR VERSION AS OF :past",
                    "INSERT INTO files (path) VALUES (:newPath || '/below') RETURNING *",
                    "INSERT INTO files (path) VALUES (:path) ON CONFLICT DO NOTHING",
                    "INSERT INTO files (path) VALUES (:path) ON CONFLICT (path) DO UPDATE SET size = 1",
                    "SELECT path FROM files WHERE path >= :path ORDER BY path LIMIT 2 FOR UPDATE SKIP LOCKED",
                    "SELECT path FROM files WHERE xattrs ->> 'user.label' = :value FOR SHARE NOWAIT",
                    "UPDATE files SET path = :newPath WHERE path = :path RETURNING *",
                    "DELETE FROM files f USING entries e WHERE e.inode = f.inode AND f.path = :path")),
            entry("xattrs", List.of("SELECT * FROM xattrs WHERE inode = :inode",
                    "SELECT * FROM xattrs WHERE name = 'user.label' AND text >= :value",
                    "INSERT INTO xattrs (inode, name, text) VALUES (:inode, :xattr, :value)",
                    "UPDATE xattrs SET text = :value WHERE inode = :directory",
                    "DELETE FROM xattrs WHERE inode = :inode")),
            entry("contents", List.of("SELECT * FROM contents WHERE inode = :inode",
                    "SELECT location, content ->> 'kind' FROM files WHERE path = :path",
                    "SELECT nokv_content_of(CURRENT_CATALOG, :inode, 'content') IS NULL",
                    "UPDATE files SET location = 's3://b/k' WHERE inode = :inode")),
            entry("extents", List.of("SELECT * FROM extents WHERE inode = :inode")),
            entry("indexes",
                    List.of("CREATE INDEX more ON xattrs (value) WHERE name = 'user.more'", "DROP INDEX labels")),
            entry("quotas",
                    List.of("DELETE FROM nokv.quotas",
                            "INSERT INTO nokv.quotas (scope, limit_inodes) VALUES (:directory, 1)")),
            entry("owner_quotas",
                    List.of("INSERT INTO nokv.owner_quotas (owner, id, limit_inodes) VALUES ('USER', 0, 1)")),
            entry("snapshots", List.of("SELECT * FROM snapshots WHERE root_inode = :snapshotRoot")),
            entry("subtrees", List.of()),
            entry("sources", List.of("SELECT drop_source(:directoryPath)", "SELECT wait_for_source('/hid/in/out0')",
                    "SELECT compare_source(:directoryPath)", "SELECT path, problems, rejected_events FROM sources")),
            entry("imports",
                    List.of("SELECT path, address, kind, entries, unread_directories FROM imports",
                            "SELECT resume_grants(:directoryPath)")),
            entry("unread_directories", List.of()), entry("kept_attributes", List.of()),
            entry("sessions", List.of("DELETE FROM nokv.sessions WHERE session = :session")),
            entry("open_files", List.of()), entry("locks", List.of()),
            entry("changes", List.of("SELECT * FROM changes WHERE starts_with(path, :path)",
                    "SELECT * FROM changes WHERE old_path = :path OR path = :path",
                    "SELECT count(*) FROM changes WHERE user_name = 'root'",
                    "EXPLAIN ANALYZE SELECT path FROM changes WHERE starts_with(path, :path)",
                    "SELECT path FROM all_mounts.changes WHERE inode = :inode",
                    "SELECT path FROM changes FOR VERSION AS OF :past")),
            entry("journals",
                    List.of("INSERT INTO nokv.journals (mount) VALUES (:mount)",
                            "UPDATE nokv.journals SET max_bytes = 1",
                            "DELETE FROM nokv.journals")),
            entry("consumers", List.of("INSERT INTO nokv.consumers (name, directory) VALUES (:consumer, :directory)",
                    "INSERT INTO nokv.consumers (name, audit) VALUES (:consumer, true)",
                    "INSERT INTO nokv.consumers (name, directory, follow_path) VALUES (:consumer, :directory, 'a')",
                    "SELECT name, follow_path, set_aside, attempts, last_error FROM consumers",
                    "UPDATE nokv.consumers SET max_attempts = 1 WHERE name = :consumer",
                    "DELETE FROM nokv.consumers WHERE name = :consumer")),
            entry("set_aside_changes",
                    List.of("UPDATE nokv.set_aside_changes SET state = 'REQUEUED' WHERE consumer = :consumer",
                            "DELETE FROM nokv.set_aside_changes WHERE consumer = :consumer")),
            entry("changes_after", List.of("SELECT * FROM CHANGES_AFTER(:past)")),
            entry("claim_changes", List.of("SELECT * FROM CLAIM_CHANGES(:consumer, 3)")),
            entry("readdirplus", List.of("SELECT * FROM READDIRPLUS(:directoryPath)",
                    "SELECT * FROM READDIRPLUS(mount => :mount, parent => :directory, snapshot => :past)")),
            entry("subtree", List.of("SELECT * FROM SUBTREE(:directoryPath, snapshot => :past)")),
            entry("snapshot_subtree", List.of("SELECT * FROM SNAPSHOT_SUBTREE(:directoryPath)")),
            entry("schedule_snapshots", List.of("SELECT * FROM SCHEDULE_SNAPSHOTS(:directoryPath, 0)")),
            entry("grants", List.of("SELECT grantee, kind, privilege FROM GRANTS()")),
            entry("detached", List.of("SELECT kind, path FROM DETACHED()")),
            entry("drop_detached", List.of("SELECT kind FROM DROP_DETACHED(:mount, :directory)")),
            entry("snapshot_schedules", List.of("SELECT * FROM SNAPSHOT_SCHEDULES()")),
            entry("retire_snapshot", List.of("SELECT * FROM RETIRE_SNAPSHOT(:mount, :snapshotRoot, :snapshotVersion)")),
            entry("mount_storage", List.of("SELECT * FROM MOUNT_STORAGE(:mount)")),
            entry("table_ranges", List.of("SELECT * FROM TABLE_RANGES('files', 3, :directoryPath, snapshot => :past)",
                    "SELECT * FROM TABLE_RANGES('files', 4)", "SELECT * FROM TABLE_RANGES('entries', 4)",
                    "SELECT * FROM TABLE_RANGES('xattrs', 4)", "SELECT * FROM TABLE_RANGES('secret0', 2)")),
            entry("system_columns", List.of("SELECT * FROM SYSTEM_COLUMNS('files')")),
            entry("acquire_lease",
                    List.of("SELECT e.holder FROM ACQUIRE_LEASE(60, 'a') a, LATERAL END_LEASE(a.mount, a.lease) e")),
            entry("renew_lease", List.of("SELECT holder FROM RENEW_LEASE(:mount, :past)")),
            entry("end_lease", List.of("SELECT holder FROM END_LEASE(:mount, :past)")),
            entry("leases", List.of("SELECT mount, user_name, holder FROM LEASES()")),
            entry("table_usage", List.of("SELECT * FROM TABLE_USAGE(:mount)")),
            entry("set_table_limit", List.of("SELECT * FROM SET_TABLE_LIMIT(:mount, 0)")),
            entry("set_mount_storage", List.of("SELECT * FROM SET_MOUNT_STORAGE(:mount, '/blobs')")),
            entry("du", List.of("SELECT * FROM DU(:directoryPath, :small)")),
            entry("snapshot_diff", List.of("SELECT * FROM SNAPSHOT_DIFF(:directoryPath, :past)")),
            entry("restore_subtree",
                    List.of("SELECT * FROM RESTORE_SUBTREE(:directoryPath, :past, missing_files => 'RECREATE')")),
            entry("clone_subtree", List.of("SELECT * FROM CLONE_SUBTREE(:directoryPath, :newPath, :past)")),
            entry("tree_diff", List
                    .of("SELECT kind, relative_path, changes FROM TREE_DIFF(:directoryPath, :directoryPath, :past)")),
            entry("rollback_path", List.of("SELECT changes FROM ROLLBACK_PATH(:path, :past)")),
            entry("create_draft",
                    List.of("SELECT draft_path, origin_path FROM CREATE_DRAFT(:directoryPath, :newPath)")),
            entry("drafts", List.of("SELECT draft_path, origin_path FROM DRAFTS()")),
            entry("draft_diff", List.of("SELECT kind, relative_path FROM DRAFT_DIFF(:directoryPath)")),
            entry("draft_conflicts", List.of("SELECT * FROM DRAFT_CONFLICTS(:directoryPath)")),
            entry("merge_draft", List.of("SELECT changes, conflicts FROM MERGE_DRAFT(:directoryPath)")),
            entry("label_commit", List.of("SELECT * FROM LABEL_COMMIT(:directoryPath, 'published')")),
            entry("attach_draft",
                    List.of("SELECT kind, relative_path FROM ATTACH_DRAFT(:directoryPath, :directoryPath)")),
            entry("drop_draft", List.of("SELECT draft_path FROM DROP_DRAFT(:directoryPath)")),
            entry("watch_subtree", List.of("SELECT * FROM WATCH_SUBTREE(:directoryPath, :past)")),
            entry("watch_database", List.of("SELECT * FROM WATCH_DATABASE(:directoryPath)")),
            entry("generate_series", List.of("SELECT * FROM GENERATE_SERIES(1, :small)")),
            entry("path_of", List.of("SELECT PATH_OF(:mount, :inode)", "SELECT PATH_OF(:mount, :directory)")),
            entry("inode_of", List.of("SELECT INODE_OF(:path)")),
            entry("users", List.of("SELECT * FROM TABLE(USERS())", "GRANT ALL ON DIRECTORY '/hid/in/free/a' TO root",
                    "ALTER USER secret0u0 PASSWORD 'x'", "DROP USER secret0u0", "DROP OWNED BY secret1u1",
                    "GRANT secret0u0 TO root", "REVOKE ALL ON MOUNT x1 FROM root")),
            entry("access_keys", List.of("SELECT * FROM ACCESS_KEYS()",
                    "ALTER USER secret0u0 DROP ACCESS KEY 'NK00000000000000'",
                    "ALTER USER secret0u0 ADD ACCESS KEY 'NK00000000000000' VERIFIER '" + "0".repeat(64) + "'")),
            entry("nodes", List.of("SELECT * FROM TABLE(NODES())")),
            entry("regions", List.of("SELECT * FROM TABLE(REGIONS())")),
            entry("stores", List.of("SELECT * FROM TABLE(STORES())")),
            entry("root_events", List.of("SELECT * FROM TABLE(ROOT_EVENTS())")),
            entry("transaction_locks", List.of("SELECT * FROM TABLE(TRANSACTION_LOCKS())")),
            entry("pg_catalog", List.of("SELECT * FROM pg_roles", "SELECT * FROM pg_user", "SELECT * FROM pg_group",
                    "SELECT * FROM pg_auth_members", "SELECT * FROM pg_database", "SELECT * FROM pg_indexes",
                    "SELECT relname, relacl FROM pg_class WHERE relacl IS NOT NULL",
                    "SELECT * FROM information_schema.table_privileges")));

    /** Statements on views, and on temporary and permanent tables. Each list runs in order, as one call. */
    private static final List<List<String>> RELATIONS = List.of(
            List.of("SELECT * FROM shared WHERE path >= :path", "SELECT count(*), sum(size) FROM shared"),
            List.of("SELECT * FROM shared WHERE inode = :inode FOR UPDATE NOWAIT"),
            List.of("SELECT * FROM secret0", "SELECT * FROM unshared", "EXPLAIN SELECT * FROM unshared",
                    "DROP VIEW secret0", "GRANT SELECT ON secret1 TO PUBLIC", "SELECT to_regclass('secret0')"),
            List.of("SELECT * FROM pg_views", "SELECT * FROM information_schema.views",
                    "SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 'nokv'",
                    "SELECT relname, pg_get_viewdef(oid) FROM pg_class WHERE relkind = 'v'"),
            List.of("CREATE VIEW mine AS SELECT s.path FROM shared s JOIN xattrs x USING (inode)",
                    "SELECT * FROM mine ORDER BY 1", "DROP VIEW mine"),
            List.of("CREATE TEMP VIEW brief AS SELECT parent, count(*) AS n FROM entries GROUP BY parent",
                    "SELECT * FROM brief ORDER BY 1", "DROP VIEW brief"),
            List.of("CREATE TEMP TABLE copied AS SELECT path, inode FROM files",
                    "INSERT INTO copied VALUES (:path, :inode), (:path, :directory)",
                    "SELECT c.*, f.size, i.size, PATH_OF(CURRENT_CATALOG, c.inode) FROM copied c"
                            + " LEFT JOIN files f ON f.path = c.path LEFT JOIN inodes i ON i.inode = c.inode",
                    "UPDATE files f SET size = 1 FROM copied c WHERE f.inode = c.inode AND c.path = :path",
                    "DROP TABLE copied"),
            List.of("SELECT n.*, f.path FROM notes n LEFT JOIN files f USING (inode) ORDER BY 1, 3",
                    "UPDATE notes SET note = 'mine'", "SELECT * FROM notes FOR UPDATE NOWAIT", "TRUNCATE notes",
                    "ALTER TABLE notes ADD x int", "CREATE INDEX ON notes (note)", "GRANT ALL ON notes TO secret0u0",
                    "DROP TABLE notes"),
            List.of("INSERT INTO results VALUES (:small, :path) ON CONFLICT (id) DO UPDATE SET path = NULL",
                    "SELECT r.*, f.size FROM results r LEFT JOIN files f USING (path) ORDER BY 1",
                    "DELETE FROM results WHERE id = :small RETURNING *"),
            List.of("INSERT INTO inbox VALUES (:value)", "INSERT INTO inbox VALUES ('x') RETURNING *",
                    "SELECT count(*) FROM inbox", "EXPLAIN SELECT * FROM inbox",
                    "DELETE FROM inbox WHERE line = 'secret0'",
                    "CREATE TEMP TABLE leak AS TABLE inbox",
                    "INSERT INTO inbox SELECT line FROM inbox WHERE line = 'secret1'"),
            List.of("SELECT * FROM hidden", "SELECT secret0 FROM hidden", "SELECT * FROM secret0_table",
                    "SELECT * FROM of_hidden", "EXPLAIN SELECT * FROM hidden", "INSERT INTO hidden DEFAULT VALUES",
                    "SELECT nextval('hidden_id_seq')", "SELECT nextval('secret0_table_id_seq')",
                    "SELECT pg_get_serial_sequence('secret0_table', 'id')", "CREATE TEMP TABLE copy (LIKE hidden)",
                    "DROP TABLE secret0_table", "DROP VIEW secret1_table", "DROP INDEX hidden_secret0_key",
                    "ALTER TABLE IF EXISTS secret1_table ADD x int", "COMMENT ON COLUMN hidden.secret0 IS 'x'",
                    "GRANT SELECT ON secret0_table TO PUBLIC", "SELECT to_regclass('secret0_table')"),
            List.of("SELECT * FROM revoked FOR VERSION AS OF :beforeRevoke",
                    "SELECT * FROM dropped FOR VERSION AS OF :beforeRevoke",
                    "SELECT set_config('nokv.snapshot', CAST(CAST(:beforeRevoke AS bigint) AS text), false) IS NULL",
                    "SELECT * FROM revoked", "SELECT * FROM dropped", "SELECT count(*) FROM notes",
                    "SELECT relname FROM pg_class WHERE relkind = 'r' ORDER BY 1", "RESET nokv.snapshot"),
            List.of("SELECT * FROM pg_tables",
                    "SELECT relname, reltuples, relpages FROM pg_class WHERE relname <> 'inbox'",
                    "SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint",
                    "SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef"),
            List.of("CREATE TABLE own AS SELECT path, inode FROM files", "CREATE INDEX ON own (inode)",
                    "ALTER TABLE own ADD id serial PRIMARY KEY", "SELECT count(*), max(id) FROM own",
                    "ALTER TABLE own OWNER TO root", "DROP TABLE own"));

    /** The paths of the HTTP server, without those below {@code /console/api/}. */
    static final List<String> PATHS = List.of("/", "/console", "/console/", "/healthz", "/readyz", "/metrics",
            "/debug/vars", "/debug/vars?names=true");
    static final List<String> CONSOLE_API = List.of("statements", "plan", "cancel", "overview", "hot", "past", "nodes",
            "space", "files", "mounts", "browse", "entry", "diff", "trash", "sessions", "sql", "interrupt", "acls",
            "unconfirmed", "source-problems", "backups", "restore", "versions", "snapshots", "consumers", "format",
            "sizes", "content", "sources", "coverage", "pages", "treemap", "trees", "password");

    private static final Pattern PARAMETER = Pattern.compile("(?<=[ (]):(\\w+)");

    /** One call with its arguments. */
    record Call(Object description, Action action) {}

    interface Action {
        String run(UserConnection connection) throws Exception;
    }

    /** A source of calls of one kind. */
    record Kind(String name, int weight, Function<Arguments, Call> next) {}

    private UserCalls() {}

    /** @param tables the names of all tables and views */
    static List<Kind> all(List<String> tables) {
        List<Kind> kinds = new ArrayList<>();
        for (MethodDescriptor method : SERVICE.getMethods()) {
            int weight = switch (method.getName()) {
                case "Transact", "Pipeline", "Apply" -> 32;
                case "Create", "Symlink", "Open", "SetXattr", "RemoveSubtree", "SetLock", "FindByXattr", "LookupPath",
                        "WatchSubtree" ->
                    8;
                default -> 4;
            };
            kinds.add(new Kind(method.getName(), weight, arguments -> rpc(method, arguments)));
        }
        Stream.concat(tables.stream().map(table -> "SELECT * FROM " + table),
                new TreeMap<>(STATEMENTS).values().stream().flatMap(List::stream))
                .forEach(text -> kinds.add(new Kind(text, 2, arguments -> sql(text, arguments))));
        RELATIONS.forEach(texts -> kinds.add(new Kind(texts.getFirst(), 2, arguments -> script(texts, arguments))));
        PATHS.forEach(path -> kinds.add(new Kind(path, 1, _ -> http("GET", path))));
        CONSOLE_API
                .forEach(name -> kinds.add(new Kind("/console/api/" + name, 2, arguments -> console(name, arguments))));
        kinds.add(new Kind("transaction", 6, UserCalls::transaction));
        kinds.add(new Kind("close and use", 8, UserCalls::closeAndUse));
        kinds.add(new Kind("number of another mount", 4, UserCalls::numberOfAnotherMount));
        kinds.add(new Kind("forged removal", 4, UserCalls::forgedRemoval));
        kinds.add(new Kind("lookups agree", 8, UserCalls::lookupsAgree));
        kinds.add(new Kind("counts agree", 4, UserCalls::countsAgree));
        kinds.addAll(EarlierStates.KINDS);
        return kinds;
    }

    private static Call rpc(MethodDescriptor method, Arguments arguments) {
        DynamicMessage.Builder request = RandomRequests.of(method.getInputType(), arguments).toBuilder();
        if (method.getName().equals("Pipeline")) {
            FieldDescriptor calls = method.getInputType().findFieldByName("calls");
            Message one = request.setField(calls, List.of(request.getRepeatedField(calls, 0))).build();
            return new Call(one, connection -> connection.pipeline(method, one));
        }
        if (method.getName().equals("Watch")) {
            FieldDescriptor open = method.getInputType().findFieldByName("open");
            request.setField(open, RandomRequests.of(open.getMessageType(), arguments));
        }
        return rpc(method.getName(), request.build());
    }

    static Call rpc(String name, Message request) {
        return new Call(request, connection -> connection.rpc(SERVICE.findMethodByName(name), request));
    }

    /** Closes a file, which may be hidden by now, and uses the result in another step. */
    private static Call closeAndUse(Arguments arguments) {
        TransactRequest.Builder request = TransactRequest.newBuilder().addSteps(TransactStep.newBuilder()
                .setClose(CloseRequest.newBuilder().setMount(arguments.round.mount).setInode(arguments.openInode())
                        .setSession(arguments.session())));
        request.addStepsBuilder().getSetAttrBuilder().setMount(arguments.round.mount).setInode(-1).setSize(7);
        return rpc("Transact", request.build());
    }

    /** Uses an inode of the user's own mount as the start of lookups in the other one, where the same number may be hidden. */
    private static Call numberOfAnotherMount(Arguments arguments) {
        TransactRequest.Builder request = TransactRequest.newBuilder();
        request.addStepsBuilder().getGetAttrBuilder().setMount(arguments.round.own)
                .setInode((1L + arguments.random.nextInt(5)) << 24);
        request.addStepsBuilder().getLookupBuilder().setMount(arguments.round.mount).setParent(-1)
                .setName(ByteString.copyFromUtf8(arguments.any(List.of("a", "b", "c", "in", "out0", "free"))));
        return rpc("Transact", request.build());
    }

    /** Tries to change where a tree in the trash was removed. */
    private static Call forgedRemoval(Arguments arguments) {
        return rpc("SetXattr",
                SetXattrRequest.newBuilder().setMount(arguments.round.mount).setInode(arguments.removal())
                        .setName(ByteString.copyFromUtf8("user.removed_from")).setValue(ByteString.copyFromUtf8("/hid"))
                        .build());
    }

    /** Requires that a lookup has the same outcome as a call of its own and as a step. */
    private static Call lookupsAgree(Arguments arguments) {
        LookupRequest lookup = LookupRequest.newBuilder().setMount(arguments.mount()).setParent(arguments.directory())
                .setName(ByteString.copyFromUtf8(arguments.name())).build();
        Call alone = rpc("Lookup", lookup);
        Call step = rpc("Transact",
                TransactRequest.newBuilder().addSteps(TransactStep.newBuilder().setLookup(lookup)).build());
        return new Call(alone.description, connection -> {
            String response = alone.action.run(connection);
            assertEquals(response.startsWith(UserConnection.FAILED),
                    step.action.run(connection).startsWith(UserConnection.FAILED), response);
            return response;
        });
    }

    /** Requires that the count of a subtree is the number of its rows. */
    private static Call countsAgree(Arguments arguments) {
        List<Object> path = List.of(arguments.oneIn(3) ? "/top/pub" : arguments.directoryPath());
        return new Call("count of SUBTREE" + path, connection -> {
            String rows = connection.sql("SELECT * FROM SUBTREE(?)", path);
            assertEquals(rows.startsWith(UserConnection.FAILED) ? rows : "[" + rows.lines().count() + "]",
                    connection.sql("SELECT count(*) FROM SUBTREE(?)", path));
            return rows;
        });
    }

    static Call sql(String template, Arguments arguments) {
        List<Object> values = new ArrayList<>();
        Matcher matcher = PARAMETER.matcher(template);
        while (matcher.find()) {
            values.add(parameter(matcher.group(1), arguments));
        }
        String text = matcher.replaceAll("?");
        return new Call(text + " " + values, connection -> {
            String response = connection.sql(text, values);
            return text.startsWith("EXPLAIN") ? response.replaceAll("[\\d.]+ ?[mu\u00b5n]?s\\b", "") : response;
        });
    }

    private static Call script(List<String> templates, Arguments arguments) {
        List<Call> calls = templates.stream().map(template -> sql(template, arguments)).toList();
        return new Call(calls.stream().map(Call::description).toList(), connection -> {
            List<String> responses = new ArrayList<>();
            for (Call call : calls) {
                responses.add(call.action.run(connection));
            }
            return String.join("\n", responses);
        });
    }

    private static Object parameter(String name, Arguments a) {
        return switch (name) {
            case "mount" -> a.mount();
            case "directory" -> a.directory();
            case "inode" -> a.inode();
            case "name" -> a.name();
            case "newName" -> a.newName();
            case "type" -> a.any(List.of("FILE", "DIRECTORY"));
            case "consumer" -> a.label();
            case "xattr" -> a.xattr();
            case "value" -> a.value();
            case "session" -> a.session();
            case "past" -> a.pastVersion();
            case "before" -> a.round.beforeCrossing;
            case "beforeRevoke" -> a.round.beforeRevoke;
            case "pub" -> "/top/pub";
            case "snapshotRoot" -> a.snapshotRoot();
            case "snapshotVersion" -> a.snapshotVersion();
            case "small" -> (long) a.small();
            case "path" -> a.path();
            case "directoryPath" -> a.mount() + ":" + a.directoryPath();
            case "newPath" -> a.directoryPath() + "/" + a.newName();
            default -> throw new AssertionError("no rule for parameter " + name);
        };
    }

    /** Begins a SQL transaction, or ends the open one. */
    private static Call transaction(Arguments arguments) {
        boolean begins = arguments.oneIn(3);
        boolean rollsBack = arguments.oneIn(4);
        return new Call(begins ? "begin" : rollsBack ? "rollback" : "commit", connection -> {
            try {
                if (rollsBack && !begins) {
                    connection.session.rollback();
                }
                connection.session.setAutoCommit(!begins);
                return "";
            } catch (SqlFailure e) {
                connection.session.rollback();
                connection.session.setAutoCommit(true);
                return UserConnection.FAILED + e.sqlState() + " " + e.getMessage();
            }
        });
    }

    private static Call console(String name, Arguments arguments) {
        String query = "?id=" + arguments.random.nextInt(10) + "&mount=" + arguments.mount()
                + (name.equals("sizes") ? "&inodes=" + arguments.directory() : "")
                + (arguments.oneIn(4)
                        ? ""
                        : "&path=" + URLEncoder.encode(arguments.directoryPath(), StandardCharsets.UTF_8));
        return http(List.of("cancel", "sql", "interrupt", "restore", "password").contains(name) ? "POST" : "GET",
                "/console/api/" + name + query);
    }

    static Call http(String method, String path) {
        return new Call(method + " " + path, connection -> {
            String response = connection.http(method, path);
            // The load and size of the whole server are public, but no name or value is.
            if (path.equals("/metrics") || path.equals("/debug/vars")) {
                assertFalse(response.contains(TwinRound.SECRET) || response.contains("\"x0\""), response);
                return "";
            }
            return response.replaceAll("\"(now|oldest)_millis\":\\d+|\"disk\":\\{[^}]*}|\"history\":.*", "");
        });
    }
}
