package io.nokv.server.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TrashRestore;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** The creation and the use of an object of each kind. A new {@link OwnedKind} does not compile without its cases here. */
final class Subjects {
    private static final long LIMIT = 100_000;
    private static final int UID = 1_000;
    private static final SourceChange CLAIM = new SourceChange.Claim("file:/data", "none", "follower", 60_000);

    private Subjects() {}

    /** Creates object 0 on {@link Cell#DS}. */
    static void create(Cell c) throws Exception {
        create(c, 0, c.inode(Cell.DS));
        if (c.kind == OwnedKind.JOURNAL || c.kind == OwnedKind.CONSUMER) {
            c.create(Cell.DS + "/first");
        }
    }

    /** Returns the number of objects after {@link #multiply}. The short form still exceeds each limit on the number of objects. */
    static int many(OwnedKind kind) {
        return List.of(OwnedKind.TABLE_SETTING, OwnedKind.JOURNAL, OwnedKind.STORAGE).contains(kind)
                ? Tier.size(50, 1_000)
                : Tier.size(300, 1_000);
    }

    /** Adds further objects, each with a directory of its own if it needs one. */
    static void multiply(Cell c) throws Exception {
        List<String> directories = !c.kind.isOfDirectory() && c.kind != OwnedKind.TRASH
                ? Collections.nCopies(many(c.kind) - 1, Long.toString(c.original))
                : c.sql("root", "INSERT INTO files (path) SELECT '/lake/o' || n || '/a' FROM generate_series(1, "
                        + (many(c.kind) - 1) + ") n RETURNING parent");
        if (c.kind == OwnedKind.GRANT) {
            c.sql("root",
                    "GRANT SELECT ON DIRECTORY "
                            + String.join(", ",
                                    c.sql("root", "SELECT quote_literal(path) FROM files WHERE name ~ '^o[0-9]'"))
                            + " TO bob");
            return;
        }
        for (int i = 0; i < directories.size(); i++) {
            create(c, i + 1, Long.parseLong(directories.get(i)));
        }
    }

    /** Creates the object with this number. A mount has only one journal and one storage configuration, so further ones get further mounts. */
    private static void create(Cell c, int number, long directory) throws Exception {
        String name = "o" + number;
        Namespace user = number == 0 ? c.ada() : c.root();
        Step step = switch (c.kind) {
            case GRANT -> _ -> c.sql("root", "GRANT SELECT ON DIRECTORY '" + Cell.DS + "' TO bob");
            case QUOTA -> _ -> c.root().setQuota(c.mount, directory, LIMIT, 0);
            case SCHEDULE -> _ -> user.scheduleSnapshots(c.mount, directory, 2, 0, 0);
            case SNAPSHOT -> _ -> {
                user.createFixedSnapshot(c.mount, directory, name, "", "", false);
                if (number == 0) {
                    c.ada().snapshotSubtree(c.mount, directory, "month", Duration.ofDays(30).toMillis());
                }
            };
            case DRAFT -> _ -> user.drafts().create(c.mount, directory, 0, c.home, FileName.of(name), _ -> {});
            case CONSUMER -> _ -> {
                if (number == 0) {
                    startJournal(c, c.mount);
                }
                user.journals().createConsumer(c.mount, name, directory, 0, false);
            };
            case SOURCE -> _ -> user.sources().change(c.mount, directory, CLAIM);
            case AUTHORITY -> _ -> {
                long era = user.changeAuthority(c.mount, directory, SubtreeAuthority.Action.ACQUIRE, name, 0).era();
                c.era = number == 0 ? era : c.era;
            };
            case OWNER_QUOTA -> _ -> c.root().setQuota(c.mount, QuotaScope.ofUser(UID + number), LIMIT, 0);
            case INDEX -> _ -> c.root().createIndex(c.mount, name, XattrName.of("user." + name));
            case VIEW -> _ -> relation(c, number, "CREATE VIEW " + name + " AS SELECT name FROM files");
            case TABLE -> _ -> relation(c, number, "CREATE TABLE " + name + " (name text PRIMARY KEY)");
            case TABLE_SETTING -> _ -> {
                if (number > 0) {
                    c.sql("root", "CREATE ROLE " + name);
                }
                c.sql("root", "GRANT CREATE ON SCHEMA public TO " + (number == 0 ? "ada" : name));
            };
            case JOURNAL -> _ -> startJournal(c, mount(c, number));
            case STORAGE -> _ -> c.setStorage(mount(c, number));
            case TRASH -> _ -> {
                if (number == 0) {
                    c.create(Cell.DS + "/" + name);
                }
                user.apply(new Mutation.RemoveSubtree(c.mount, number == 0 ? directory : c.lake, FileName.of(name)),
                        null);
            };
        };
        step.run(c);
    }

    private static String mount(Cell c, int number) {
        return number == 0 ? c.mount : c.root().registerMount("mount" + number).name();
    }

    private static void startJournal(Cell c, String mount) {
        c.root().journals().set(mount, Duration.ofDays(30).toMillis(), 0);
    }

    private static void relation(Cell c, int number, String definition) throws SQLException {
        c.sql("root", definition);
        if (number == 0) {
            c.sql("root", "GRANT ALL ON o0 TO ada");
            if (c.kind == OwnedKind.TABLE) {
                c.sql("ada", "INSERT INTO o0 VALUES ('first')");
            }
        }
    }

    /** Uses object 0 at the cell's path, and returns whether it had its effect. A rejected use throws. */
    static boolean works(Cell c) throws Exception {
        long directory = c.inode(c.path);
        return switch (c.kind) {
            case GRANT -> c.deployment.namespace("bob").lookupPath(c.mount, (c.path + "/a").getBytes(UTF_8), false, 0)
                    .parent() == directory;
            case QUOTA, OWNER_QUOTA -> c.write(c.root(), UID, 1).parent() == directory
                    && fails(Reason.QUOTA_EXCEEDED, () -> c.write(c.root(), UID, LIMIT));
            case SCHEDULE -> takesSnapshots(c, directory);
            case SNAPSHOT -> c.sql("ada", "SELECT name FROM SUBTREE('" + c.path + "', snapshot => 'o0') ORDER BY 1")
                    .equals(List.of("a", "b"))
                    && c.root().snapshots(c.mount).stream().anyMatch(one -> one.label().equals("month"));
            case DRAFT -> {
                String name = c.newName();
                c.create("/home/o0/" + name);
                c.ada().drafts().merge(c.mount, c.inode("/home/o0"), MergeOptions.DEFAULT, _ -> {});
                yield c.inode(c.path + "/" + name) > 0;
            }
            case CONSUMER -> {
                String written = c.path + "/" + c.write(c.root(), 0, 0).name();
                // The query of changes waits for the journal. The rollback keeps the changes for a later use.
                c.sql("root", "SELECT id FROM changes");
                c.sql("ada", "BEGIN");
                try {
                    yield c.sql("ada", "SELECT path FROM CLAIM_CHANGES('o0', 1000)")
                            .containsAll(List.of(Cell.DS + "/first", written));
                } finally {
                    c.sql("ada", "ROLLBACK");
                }
            }
            case SOURCE ->
                c.root().sources().list(c.mount, 0).stream().anyMatch(source -> source.directory() == directory)
                        && writesWith(c, c.ada().sources().change(c.mount, directory, CLAIM).lease().token());
            case AUTHORITY -> writesWith(c, c.era) && fails(Reason.FENCED, () -> c.write(c.root(), 0, 0));
            case INDEX -> findsByIndex(c);
            case VIEW -> lists(c, "SELECT name FROM o0", c.write(c.root(), 0, 0).name().toString());
            case TABLE -> lists(c, "SELECT name FROM o0", "first",
                    c.sql("ada", "INSERT INTO o0 VALUES ('" + c.newName() + "') RETURNING name").getFirst());
            case TABLE_SETTING -> c.sql("ada", "CREATE TABLE " + c.newName() + " (k int)").isEmpty();
            case JOURNAL -> {
                String written = c.path + "/" + c.write(c.root(), 0, 0).name();
                yield c.sql("root", "SELECT path FROM changes").containsAll(List.of(Cell.DS + "/first", written));
            }
            case STORAGE -> c.s3("PUT " + c.path + "/object", "GET " + c.path + "/object").equals(Cell.OBJECT);
            case TRASH -> restores(c, directory);
        };
    }

    private static boolean lists(Cell c, String query, String... values) throws SQLException {
        return c.sql("ada", query).containsAll(List.of(values));
    }

    private static boolean writesWith(Cell c, long era) {
        return era != 0 && CallContext.PLAIN.withEra(era).call(() -> c.write(c.ada(), 0, 0)).inode() > 0;
    }

    private static boolean fails(Reason reason, Runnable change) {
        try {
            change.run();
            return false;
        } catch (NamespaceException e) {
            assertEquals(reason, e.reason(), e::toString);
            return true;
        }
    }

    private static boolean takesSnapshots(Cell c, long directory) {
        List<SnapshotSchedule> all = c.root().snapshotSchedules(c.mount);
        if (all.stream().noneMatch(one -> one.rootInode() == directory && one.problem().isEmpty())) {
            return false;
        }
        long recently = System.currentTimeMillis() - Duration.ofDays(1).toMillis();
        Await.until("a recent snapshot of each schedule", Duration.ofMinutes(3),
                () -> c.root().snapshots(c.mount).stream().filter(one -> one.createdAtMillis() > recently)
                        .map(SnapshotInfo::rootInode).distinct().count() == all.size());
        return true;
    }

    private static boolean findsByIndex(Cell c) throws SQLException {
        XattrName attribute = XattrName.of("user.o0");
        byte[] value = c.newName().getBytes(UTF_8);
        long file = c.write(c.root(), 0, 0).inode();
        c.root().apply(new Mutation.SetXattr(c.mount, file, attribute, value, Mutation.XattrMode.CREATE), null);
        Await.until("the indexes are built",
                () -> c.sql("root", "SELECT name FROM indexes WHERE state <> 'READY'").isEmpty());
        return c.root().findByXattr(c.mount, attribute, XattrValues.of(value), null, 10, 0).found().stream()
                .map(one -> one.inode()).toList().equals(List.of(file));
    }

    /** Restores the entry as a superuser, and removes it again. */
    private static boolean restores(Cell c, long directory) throws SQLException {
        List<String> holders = c.sql("root", "SELECT parent FROM SUBTREE('/.trash') WHERE name = 'o0'");
        for (String holder : holders) {
            TrashRestore.restore(c.root(), c.mount, c.root().lookupInode(c.mount, Long.parseLong(holder), 0),
                    FileName.of("o0"), c.path + "/o0", false);
            c.root().apply(new Mutation.RemoveSubtree(c.mount, directory, FileName.of("o0")), null);
        }
        return holders.size() == 1;
    }

    /** Lists the objects as an administrator would, and returns their number. */
    static int count(Cell c) throws SQLException {
        return c.sql("root", "SELECT * FROM " + switch (c.kind) {
            case GRANT -> "GRANTS() WHERE grantee = 'bob' AND mount = current_database()";
            case QUOTA -> "quotas";
            case SCHEDULE -> "SNAPSHOT_SCHEDULES() WHERE mount = current_database()";
            case SNAPSHOT -> "snapshots WHERE fixed";
            case DRAFT -> "DRAFTS() WHERE mount = current_database()";
            case CONSUMER -> "consumers";
            case SOURCE -> "sources";
            case AUTHORITY -> "subtrees";
            case OWNER_QUOTA -> "owner_quotas";
            case INDEX -> "indexes";
            case VIEW, TABLE -> "information_schema.tables WHERE lower(table_name) ~ '^o[0-9]+$'";
            case TABLE_SETTING -> "GRANTS() WHERE privilege = 'CREATE' AND mount = current_database()";
            case JOURNAL -> "all_mounts.journals WHERE mount ~ '^mount[0-9]' OR mount = current_database()";
            case STORAGE ->
                "mounts m, LATERAL MOUNT_STORAGE(m.mount) s WHERE s.blob_store <> '' AND (m.mount ~ '^mount[0-9]' OR m.mount = current_database())";
            case TRASH -> "READDIRPLUS('/.trash')";
        }).size();
    }
}
