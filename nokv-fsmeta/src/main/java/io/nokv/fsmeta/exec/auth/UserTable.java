package io.nokv.fsmeta.exec.auth;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.AccessKey;
import io.nokv.fsmeta.api.BoundGrant;
import io.nokv.fsmeta.api.Grant;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.mount.RecordedPaths;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.settings.UserRecord;
import io.nokv.fsmeta.record.settings.UserRecord.Granted;
import io.nokv.fsmeta.record.table.TableRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The rows of users, all cached because each request needs one. Every change announces {@link Topic#USERS}. Where other nodes change users too, the
 * cache is valid for {@link #VALID_NANOS} after this node last confirmed that topic. Thread-safe.
 */
public final class UserTable implements Users {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@-]{0,62}");

    private static final Pattern KEY_ID = Pattern.compile("[A-Z0-9]{16,128}");
    private static final Pattern KEY_VERIFIER = Pattern.compile("[0-9a-f]{64}");
    private static final long TOPIC = Topic.USERS.of(Keys.SYSTEM_MOUNT);
    /** The interval at which a node renews the lease on its cache. */
    private static final long FOLLOW_NANOS = 1_000_000_000L;

    /** What a replica has read counts for so long: whoever changes the users waits for it when he cannot tell it. */
    public static final long VALID_NANOS = 3_000_000_000L;

    private final TxnRunner runner;
    private final Ports ports;
    private final Attempts attempts;
    private volatile Runnable beforeChange = () -> {};
    private final Mounts mountTable;
    private final GrantStates states;
    /** One change at a time: what a change may do depends on the other users. */
    private final ReentrantLock changing = new ReentrantLock();
    /** The latest creation time among the users that this process has dropped. Guarded by {@link #changing}. */
    private long newestDroppedMillis;
    /** The transaction of the running {@link #atomically}, or null. Guarded by {@link #changing}. */
    private Batch batch;
    private volatile Known known;
    /** Whether other nodes change users, too. */
    private final boolean shared;
    private final BackgroundRounds follower;
    private volatile Runnable whenChanged = () -> {};
    private volatile BooleanSupplier isCutOff = () -> false;

    /**
     * The users at {@code version}.
     *
     * @param atNanos a time before the version was taken
     */
    private record Known(Map<String, User> users, long version, long atNanos) {}

    /** An open transaction, and the users as it sees them. */
    private record Batch(Txn txn, Map<String, User> users) {}

    public UserTable(TxnRunner runner, Ports ports, Attempts attempts, Mounts mountTable) {
        this.runner = runner;
        this.ports = ports;
        this.attempts = attempts;
        this.mountTable = mountTable;
        this.states = new GrantStates(runner, mountTable, body -> change((txn, _) -> body.accept(txn)));
        this.shared = runner.isReadOnly() || runner.isDistributed();
        this.follower = new BackgroundRounds(ports.scheduler(), "users", this::follow);
        long now = ports.clock().monotonicNanos();
        View view = runner.latest();
        this.known = new Known(read(view), view.version(), now);
    }

    /** Returns whether a user or role can have this name. */
    public static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Starts renewing the lease, if other nodes change users too. */
    public void start() {
        if (shared) {
            runner.commitLog().onChange(() -> {
                if (isOutdated()) {
                    follower.wake();
                }
            });
            follower.wake();
        }
    }

    private long follow() {
        try {
            learn();
            return FOLLOW_NANOS;
        } catch (NokvException e) {
            return e.code() == FailureCode.CLOSED ? BackgroundRounds.NEVER : FOLLOW_NANOS;
        }
    }

    /** Renews the lease. Reads the rows only if the topic has changed. */
    private void learn() {
        long now = ports.clock().monotonicNanos();
        View view = runner.latest();
        Known before = known;
        boolean unchanged = runner.commitLog().lastChange(TOPIC) <= before.version;
        install(new Known(unchanged ? before.users : read(view), view.version(), now));
    }

    /** Several threads may read at once, and finish in any order. */
    private synchronized void install(Known read) {
        Known newer = read.version >= known.version ? read : known;
        known = new Known(newer.users, newer.version, read.atNanos - known.atNanos > 0 ? read.atNanos : known.atNanos);
    }

    /** Returns whether a commit has changed users that the cache does not show yet. */
    public boolean isOutdated() {
        return runner.commitLog().lastChange(TOPIC) > known.version;
    }

    private boolean isValidFor(long nanos) {
        // An event loop cannot reload. The lease alone covers a mark that moves after it has called areHere.
        return !shared || (ports.clock().monotonicNanos() - known.atNanos + nanos < VALID_NANOS
                && ((nanos == 0 && WaitFree.isHere()) || !isOutdated())) || isCutOff.getAsBoolean();
    }

    private Map<String, User> users() {
        if (!isValidFor(0)) {
            try {
                learn();
            } catch (NokvException e) {
                if (!isCutOff.getAsBoolean()) {
                    throw e;
                }
            }
        }
        return known.users;
    }

    /** Stops renewing the lease. */
    public void close() {
        follower.stop();
    }

    @Override
    public boolean areHere() {
        return isValidFor(VALID_NANOS / 6);
    }

    @Override
    public boolean look() {
        if (!shared) {
            return false;
        }
        Map<String, User> before = known.users;
        learn();
        return !known.users.equals(before);
    }

    /** While nobody can be asked, nothing of the namespace can be read either; who looks after the node still has to come in. */
    public void keepWhile(BooleanSupplier cutOff) {
        isCutOff = cutOff;
    }

    /** {@code told} runs after every change, before its call returns. */
    public void whenChanged(Runnable told) {
        whenChanged = told;
    }

    @Override
    public List<User> all() {
        return List.copyOf(users().values());
    }

    @Override
    public boolean isEmpty() {
        return users().isEmpty();
    }

    @Override
    public User find(String name) {
        return users().get(name);
    }

    @Override
    public User create(String name, ScramVerifier verifier, boolean administrator, boolean login) {
        if (!isValidName(name)) {
            throw new NamespaceException(Reason.INVALID_NAME,
                    "invalid user name " + Bytes.show(name.getBytes(StandardCharsets.UTF_8))
                            + "; use 1 to 63 characters from A-Z a-z 0-9 _ . @ -, not starting with . @ or -");
        }
        return change((txn, users) -> {
            if (users.containsKey(name)) {
                throw new NamespaceException(Reason.ALREADY_EXISTS, "user " + name + " already exists");
            }
            if (users.isEmpty() && !(administrator && login)) {
                throw new NamespaceException(Reason.NOT_PERMITTED,
                        "the first user must be an administrator" + (login ? "" : " who may log in")
                                + ", because only administrators can create users");
            }
            txn.insert(Keys.user(name), new UserRecord(login, administrator, encoded(verifier),
                    creationTime(txn), List.of(), List.of(), null).encode());
        }).get(name);
    }

    /**
     * Returns a creation time that no earlier user of the same name had, because {@link User#id} is derived from it. Versions keep the order
     * across restarts and leader changes when the clock is set back.
     */
    private long creationTime(Txn txn) {
        return Math.max(Math.max(ports.clock().wallMillis(), txn.version() >>> TxnRunner.LOGICAL_BITS),
                newestDroppedMillis + 1);
    }

    @Override
    public User alter(String name, ScramVerifier verifier, Boolean administrator, Boolean login) {
        return update(name, (users, record) -> {
            if (record.administrator() && record.login()
                    && (Boolean.FALSE.equals(administrator) || Boolean.FALSE.equals(login))) {
                requireAnotherAdministrator(users, name);
            }
            return new UserRecord(login == null ? record.login() : login,
                    administrator == null ? record.administrator() : administrator,
                    verifier == null ? record.verifier() : encoded(verifier), record.createdAtMillis(),
                    record.grants(), record.memberOf(), record.identity(), record.settings(), record.accessKeys());
        });
    }

    @Override
    public User setIdentity(String name, Identity identity) {
        return update(name, (users, record) -> new UserRecord(record.login(), record.administrator(), record.verifier(),
                record.createdAtMillis(), record.grants(), record.memberOf(), identity, record.settings(),
                record.accessKeys()));
    }

    @Override
    public User setSetting(String name, String setting, String value) {
        return update(name, (users, record) -> {
            Map<String, String> settings = new HashMap<>();
            if (setting != null) {
                settings.putAll(record.settings());
                settings.compute(setting, (_, _) -> value);
            }
            return new UserRecord(record.login(), record.administrator(), record.verifier(), record.createdAtMillis(),
                    record.grants(), record.memberOf(), record.identity(), settings, record.accessKeys());
        });
    }

    @Override
    public User addAccessKey(String name, String id, String verifier) {
        if (!KEY_ID.matcher(id).matches() || !KEY_VERIFIER.matcher(verifier).matches()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "invalid access key: its id must have 16 to 128 characters from A-Z 0-9, and its verifier 64 "
                            + "hexadecimal digits; create keys with nokv user create-key");
        }
        return update(name, (users, record) -> {
            if (users.values().stream().flatMap(user -> user.accessKeys().stream())
                    .anyMatch(key -> key.id().equals(id))) {
                throw new NamespaceException(Reason.ALREADY_EXISTS, "access key " + id + " already exists");
            }
            if (record.accessKeys().size() >= AccessKey.MAX_PER_USER) {
                throw new NamespaceException(Reason.TOO_LARGE, "user " + name + " has reached the limit of "
                        + AccessKey.MAX_PER_USER + " access keys; revoke one first");
            }
            List<AccessKey> keys = new ArrayList<>(record.accessKeys());
            keys.add(new AccessKey(id, verifier, ports.clock().wallMillis()));
            return record.withAccessKeys(keys);
        });
    }

    @Override
    public User dropAccessKey(String name, String id) {
        return update(name, (users, record) -> {
            List<AccessKey> keys = new ArrayList<>(record.accessKeys());
            if (!keys.removeIf(key -> key.id().equals(id))) {
                throw new NamespaceException(Reason.NOT_FOUND, "user " + name + " has no such access key");
            }
            return record.withAccessKeys(keys);
        });
    }

    @Override
    public void drop(String name) {
        change((txn, users) -> {
            User user = require(users, name);
            if (looksAfterOthers(user) && users.size() > 1) {
                requireAnotherAdministrator(users, name);
            }
            List<User> members = users.values().stream().filter(each -> each.inherited().containsKey(name)).toList();
            if (!members.isEmpty() && !user.grants().isEmpty()) {
                throw new NamespaceException(Reason.NOT_EMPTY,
                        "cannot drop role " + name + ": its members, such as " + members.getFirst().name()
                                + ", would lose its privileges; revoke the privileges or memberships first");
            }
            requireNoTables(txn, user);
            for (User member : members) {
                if (member.memberOf().contains(name)) {
                    put(txn, member.name(), record -> withRole(record, name, false));
                }
            }
            newestDroppedMillis = Math.max(newestDroppedMillis, user.createdAtMillis());
            user.grants().forEach(grant -> RecordedPaths.delete(txn, mountTable.number(txn, grant.mount()),
                    OwnedKind.GRANT, grant.directory(), name));
            txn.delete(Keys.user(name));
        });
    }

    /** Rejects the removal of a user who owns a table. The tables of a retired mount do not count, because nobody can change their owner. */
    private static void requireNoTables(View view, User user) {
        for (Mounts.Registered mount : Mounts.registered(view)) {
            if (Mounts.state(view, mount.mount(), mount.name()).record().state() == Mount.State.ACTIVE) {
                PrefixScan.forEach(view, TableKeys.part(mount.mount(), TableKeys.NAME), (_, row) -> {
                    if (TableRecord.decode(row) instanceof TableRecord.Whole(var table) && table.owner() == user.id()) {
                        throw new NamespaceException(Reason.NOT_EMPTY,
                                "cannot drop " + user.name() + ", who owns table "
                                        + table.name() + " in mount " + mount.name()
                                        + "; drop the table or change its owner first");
                    }
                });
            }
        }
    }

    @Override
    public User setMember(String name, String role, boolean member) {
        return change((txn, users) -> {
            require(users, name);
            if (member && (name.equals(role) || require(users, role).inherited().containsKey(name))) {
                throw new NamespaceException(Reason.INTO_ITSELF,
                        "cannot grant role " + role + " to " + name + ": the membership would be circular");
            }
            require(users, role);
            put(txn, name, record -> withRole(record, role, member));
        }).get(name);
    }

    private static UserRecord withRole(UserRecord record, String role, boolean member) {
        Set<String> roles = new TreeSet<>(record.memberOf());
        if (member) {
            roles.add(role);
        } else {
            roles.remove(role);
        }
        return new UserRecord(record.login(), record.administrator(), record.verifier(), record.createdAtMillis(),
                record.grants(), List.copyOf(roles), record.identity(), record.settings(), record.accessKeys());
    }

    @Override
    public User grantRemoved(String name, String mount, long directory, long version) {
        NamespaceReads now = mountTable.reads(runner.latest(), mount);
        if (now.directory(directory) != null && now.rootOf(directory) == Namespace.ROOT_INODE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "cannot grant only the earlier versions of directory "
                    + directory
                    + ": it still exists, and a grant covers its current files too; grant it by its current path, or grant a clone of that version");
        }
        return grant(name, mount, directory, Privilege.READ, version, "");
    }

    @Override
    public User grant(String name, String mount, long directory, Privilege privilege) {
        return grant(name, mount, directory, privilege, 0, "");
    }

    @Override
    public User grantPath(String name, String mount, long directory, Privilege privilege, String path) {
        return grant(name, mount, directory, Objects.requireNonNull(privilege), 0,
                directory == Namespace.ROOT_INODE ? "" : path);
    }

    @Override
    public List<BoundGrant> boundGrants() {
        return states.list();
    }

    @Override
    public int resumeGrants(String mount, long directory) {
        return states.resume(mount, directory);
    }

    public GrantStates states() {
        return states;
    }

    /** @param version a version at which a removed directory exists, or 0 for a current one */
    private User grant(String name, String mount, long directory, Privilege privilege, long version, String path) {
        long number = mountTable.number(runner.latest(), mount);
        boolean revokesAll = directory == Namespace.ROOT_INODE && privilege == null;
        return change((txn, users) -> {
            boolean isHeld = require(users, name).grants().stream()
                    .anyMatch(grant -> grant.mount().equals(mount) && grant.directory() == directory);
            if (isHeld && version != 0) {
                return;
            }
            // An existing grant can be lowered after its directory was deleted.
            if (privilege != null && !isHeld) {
                NamespaceReads reads = new NamespaceReads(version == 0 ? txn : runner.viewAt(version), number, mount);
                reads.requireDirectory(directory);
                new RecordedPaths(reads, OwnedKind.GRANT).attach(txn, directory, name);
            }
            put(txn, name, record -> {
                List<Granted> grants = new ArrayList<>();
                Granted added = new Granted(number, directory, privilege, path, null);
                for (Granted grant : record.grants()) {
                    if (grant.mount() != number) {
                        grants.add(grant);
                    } else if (grant.directory() != directory && !revokesAll) {
                        if (privilege == null || version != 0 || isHeld) {
                            grants.add(grant);
                        } else {
                            GrantStates.superseded(grant, new NamespaceReads(txn, number, mount), directory)
                                    .ifPresent(grants::add);
                        }
                    } else if (privilege == null) {
                        RecordedPaths.delete(txn, number, OwnedKind.GRANT, grant.directory(), name);
                    } else if (isHeld && path.isEmpty()) {
                        added = new Granted(number, directory, privilege, grant.boundPath(), grant.suspension());
                    }
                }
                if (privilege != null) {
                    grants.add(added);
                }
                return record.withGrants(grants);
            });
        }).get(name);
    }

    @Override
    public void atomically(List<Consumer<Users>> changes) {
        change((txn, users) -> {
            batch = new Batch(txn, users);
            try {
                changes.forEach(change -> change.accept(this));
            } finally {
                batch = null;
            }
        });
    }

    private static String encoded(ScramVerifier verifier) {
        return verifier == null ? "" : verifier.encoded();
    }

    private static User require(Map<String, User> users, String name) {
        User user = users.get(name);
        if (user == null) {
            throw new NamespaceException(Reason.NOT_FOUND, "there is no user " + name);
        }
        return user;
    }

    private static boolean looksAfterOthers(User user) {
        return user.administrator() && user.login();
    }

    private static void requireAnotherAdministrator(Map<String, User> users, String name) {
        if (users.values().stream().noneMatch(user -> looksAfterOthers(user) && !user.name().equals(name))) {
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    name + " is the only administrator; create another administrator first");
        }
    }

    private User update(String name, BiFunction<Map<String, User>, UserRecord, UserRecord> change) {
        return change((txn, users) -> {
            require(users, name);
            put(txn, name, record -> change.apply(users, record));
        }).get(name);
    }

    static void put(Txn txn, String name, UnaryOperator<UserRecord> change) {
        byte[] key = Keys.user(name);
        txn.put(key, change.apply(NamespaceReads.decoded(key, txn.get(key), UserRecord::decode)).encode());
    }

    /** Sets a step that precedes each change. */
    public void beforeChange(Runnable step) {
        beforeChange = step;
    }

    /** Runs {@code body} with the users at its transaction's version, and returns the users after it. Within a batch, it commits nothing. */
    private Map<String, User> change(BiConsumer<Txn, Map<String, User>> body) {
        if (changing.isHeldByCurrentThread() && batch != null) {
            body.accept(batch.txn, batch.users);
            batch = new Batch(batch.txn, read(batch.txn));
            return batch.users;
        }
        Attempts.Done<Map<String, User>> done;
        changing.lock();
        try {
            beforeChange.run();
            long now = ports.clock().monotonicNanos();
            done = attempts.run(txn -> {
                Known cached = known;
                boolean current = runner.commitLog().lastChange(TOPIC) <= Math.min(cached.version, txn.version());
                body.accept(txn, current ? cached.users : read(txn));
                // The rights check depends on all users, so any concurrent change is a conflict.
                txn.requireUnchanged(TOPIC, txn.version());
                txn.announce(TOPIC);
                // Read before the commit: a read that failed afterwards would leave revoked rights in the cache.
                return read(txn);
            });
            install(new Known(done.value(), done.version(), now));
        } finally {
            changing.unlock();
        }
        whenChanged.run();
        return done.value();
    }

    /** Reads all users at the version of a view. */
    public static Map<String, User> read(View view) {
        Map<Long, String> mounts = new HashMap<>();
        Map<String, UserRecord> records = new TreeMap<>();
        Map<String, List<Grant>> grants = new HashMap<>();
        byte[] prefix = Keys.userPrefix();
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                if (mounts.isEmpty()) {
                    Mounts.registered(view).forEach(mount -> mounts.put(mount.mount(), mount.name()));
                }
                byte[] key = rows.key();
                String name = ((RowKey.User) RowKey.parse(key)).name();
                UserRecord record = NamespaceReads.decoded(key, rows.value(), UserRecord::decode);
                records.put(name, record);
                grants.put(name, record.grantsInForce().stream().filter(grant -> mounts.containsKey(grant.mount()))
                        .map(grant -> new Grant(mounts.get(grant.mount()), grant.directory(), grant.privilege()))
                        .sorted(Comparator.comparing(Grant::mount).thenComparingLong(Grant::directory)).toList());
            }
        }
        Map<String, User> all = new TreeMap<>();
        records.forEach((name, record) -> {
            Map<String, List<Grant>> inherited = new HashMap<>();
            inherit(record, records, grants, inherited);
            all.put(name, new User(name, record.login(), record.administrator(),
                    ScramVerifier.parse(record.verifier()), record.createdAtMillis(), grants.get(name),
                    record.memberOf(), inherited, record.identity(), record.settings(), record.accessKeys()));
        });
        return all;
    }

    /** Each role once, by however many ways it comes. */
    private static void inherit(UserRecord member, Map<String, UserRecord> records, Map<String, List<Grant>> grants,
            Map<String, List<Grant>> inherited) {
        for (String role : member.memberOf()) {
            UserRecord record = records.get(role);
            if (record != null && inherited.putIfAbsent(role, grants.get(role)) == null) {
                inherit(record, records, grants, inherited);
            }
        }
    }
}
