package io.nokv.fsmeta.exec.auth;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BoundGrant;
import io.nokv.fsmeta.api.FormerDirectory;
import io.nokv.fsmeta.api.Grant;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.mount.RecordedPaths;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.settings.UserRecord;
import io.nokv.fsmeta.record.settings.UserRecord.Granted;
import io.nokv.fsmeta.record.settings.UserRecord.Suspension;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The suspension of grants, and their binding to paths. A grant belongs to one directory of a source. If a scan gives the entry of that directory to
 * another one, the grant is out of force until the directory returns, a restored copy is complete, or an administrator resumes it. Thread-safe.
 */
public final class GrantStates {
    /** A grant before and after a change. {@code path} is that of its directory. */
    public record Transition(Granted before, Granted after, String path) {}

    private record Held(String grantee, Granted grant) {}

    /** Returns a grant as it should be, or the same grant. */
    private interface Rule {
        Granted apply(NamespaceReads reads, Granted grant);
    }

    private final TxnRunner runner;
    private final Mounts mounts;
    /** Runs a transaction that changes users. */
    private final Consumer<Consumer<Txn>> changeUsers;
    private final TopicCache<List<Held>> cache;

    GrantStates(TxnRunner runner, Mounts mounts, Consumer<Consumer<Txn>> changeUsers) {
        this.runner = runner;
        this.mounts = mounts;
        this.changeUsers = changeUsers;
        this.cache = new TopicCache<>(runner, Topic.USERS.of(Keys.SYSTEM_MOUNT));
    }

    private static List<Held> read(View view) {
        List<Held> all = new ArrayList<>();
        PrefixScan.forEach(view, Keys.userPrefix(), (key, value) -> {
            String name = ((RowKey.User) RowKey.parse(key)).name();
            NamespaceReads.decoded(key, value, UserRecord::decode).grants()
                    .forEach(grant -> all.add(new Held(name, grant)));
        });
        return all;
    }

    private Stream<Held> cached(View view) {
        return cache.get(view.version(), () -> read(view)).stream();
    }

    List<BoundGrant> list() {
        View view = runner.latest();
        Map<Long, String> names = new HashMap<>();
        Mounts.registered(view).forEach(mount -> names.put(mount.mount(), mount.name()));
        return cached(view).filter(held -> held.grant.hasState() && names.containsKey(held.grant.mount())).map(held -> {
            Granted grant = held.grant;
            return new BoundGrant(held.grantee,
                    new Grant(names.get(grant.mount()), grant.directory(), grant.privilege()),
                    recordedPath(grant), !grant.boundPath().isEmpty(), grant.suspension() != null, grant.isInForce());
        }).toList();
    }

    private static String recordedPath(Granted grant) {
        return grant.suspension() == null ? grant.boundPath() : grant.suspension().path();
    }

    private static String pathOf(NamespaceReads reads, long directory) {
        return NameEscapes.escape(reads.pathOf(directory));
    }

    /** Returns whether a grant has a state that concerns the tree of {@code top}. */
    private static boolean isWithin(NamespaceReads reads, Granted grant, long top) {
        if (!grant.hasState()) {
            return false;
        }
        return top == Namespace.ROOT_INODE || (recordedPath(grant) + "/").startsWith(pathOf(reads, top) + "/")
                || (grant.boundPath().isEmpty() && OwnedInventory.isAtOrBelow(reads, grant.directory(), top));
    }

    private static boolean isInTree(NamespaceReads reads, long directory) {
        return OwnedInventory.isAtOrBelow(reads, directory, Namespace.ROOT_INODE);
    }

    /** Returns what remains of a grant when its grantee is granted another directory. A suspension at the path of that directory ends. */
    static Optional<Granted> superseded(Granted grant, NamespaceReads reads, long directory) {
        if (grant.suspension() == null || !grant.suspension().path().equals(pathOf(reads, directory))) {
            return Optional.of(grant);
        }
        return grant.isInForce()
                ? Optional.of(new Granted(grant.mount(), grant.directory(), grant.privilege()))
                : Optional.empty();
    }

    /** Returns the directories below {@code top} that suspended grants wait for. */
    public List<ScanStatus.Awaited> awaited(NamespaceReads reads, long top) {
        return cached(reads.view).map(Held::grant)
                .filter(grant -> grant.mount() == reads.mount && grant.suspension() != null
                        && grant.boundPath().isEmpty()
                        && grant.suspension().former().isIdentified() && isWithin(reads, grant, top))
                .map(grant -> new ScanStatus.Awaited(
                        new Sources.Identity(grant.suspension().former().inode(),
                                grant.suspension().former().birthNs()),
                        grant.isInForce() ? 0 : grant.directory()))
                .distinct().toList();
    }

    /**
     * Suspends the grants on some directories at or below {@code top}, except those that are bound to their paths.
     *
     * @param areRemoved whether the entries are about to be removed, instead of standing for other directories
     */
    public List<Transition> suspend(String mount, long top, Set<Long> directories, boolean areRemoved) {
        return rewrite(mount, (reads, grant) -> {
            long directory = grant.directory();
            if (!directories.contains(directory) || !grant.isInForce() || !grant.boundPath().isEmpty()
                    || !OwnedInventory.isAtOrBelow(reads, directory, top)) {
                return grant;
            }
            return grant.with(directory,
                    new Suspension(pathOf(reads, directory), areRemoved, FormerDirectory.of(reads.getAttr(directory))));
        });
    }

    /**
     * Resumes the grants below {@code top} whose directories are back, and moves those that are bound to paths.
     *
     * @param found the entries that have the identities of the {@link #awaited} directories
     */
    public List<Transition> settle(String mount, long top, List<Long> found) {
        Map<Long, List<Long>> bySourceInode = new HashMap<>();
        NamespaceReads latest = mounts.reads(runner.latest(), mount);
        found.stream().filter(entry -> isInTree(latest, entry)).forEach(entry -> bySourceInode
                .computeIfAbsent(latest.getAttr(entry).facts().inode(), _ -> new ArrayList<>()).add(entry));
        return rewrite(mount, (reads, grant) -> {
            if (!isWithin(reads, grant, top)) {
                return grant;
            } else if (!grant.boundPath().isEmpty()) {
                return atBoundPath(reads, grant);
            }
            long heir = heirOf(reads, grant,
                    bySourceInode.getOrDefault(grant.suspension().former().inode(), List.of()));
            return heir == 0 ? grant : grant.with(heir, null);
        });
    }

    private static Granted atBoundPath(NamespaceReads reads, Granted grant) {
        long directory = RecordedPaths.directoryAt(reads, grant.boundPath());
        if (directory != 0) {
            return grant.with(directory, null);
        }
        return grant.isInForce()
                ? grant.with(grant.directory(),
                        new Suspension(grant.boundPath(), !isInTree(reads, grant.directory()),
                                new FormerDirectory(0, 0, 0, 0, 0)))
                : grant;
    }

    /** Returns the entry to which a suspended grant returns, or 0. */
    private static long heirOf(NamespaceReads reads, Granted grant, List<Long> candidates) {
        Suspension suspension = grant.suspension();
        FormerDirectory former = suspension.former();
        boolean hasEntry = isInTree(reads, grant.directory());
        if (hasEntry && suspension.isRemoved()) {
            return grant.directory();
        }
        for (long entry : candidates) {
            // The earlier versions of a reused entry have the files of another directory.
            if (entry != grant.directory() && isInTree(reads, entry) && former.is(reads.getAttr(entry).facts())) {
                return entry;
            }
        }
        long successor = hasEntry ? grant.directory() : RecordedPaths.directoryAt(reads, suspension.path());
        if (successor == 0) {
            return 0;
        }
        // A scan stores the attributes of a directory last. Until then, a reused entry still has those of the former directory.
        Attributes now = reads.getAttr(successor);
        SourceFacts facts = now.facts();
        boolean isWritten = facts.inode() != 0
                && (facts.inode() != former.inode() || facts.birthNs() != former.birthNs());
        return isWritten && former.isRestoredAs(now.uid(), now.mtimeNs(),
                facts.birthNs() != 0 ? facts.birthNs() : facts.ctimeNs()) ? successor : 0;
    }

    /** Implements {@link io.nokv.fsmeta.api.Users#resumeGrants}. */
    int resume(String mount, long top) {
        return rewrite(mount, (reads, grant) -> {
            if (grant.suspension() == null || !isWithin(reads, grant, top)) {
                return grant;
            }
            long successor = grant.boundPath().isEmpty() && isInTree(reads, grant.directory())
                    ? grant.directory()
                    : RecordedPaths.directoryAt(reads, grant.suspension().path());
            return successor == 0 ? grant : grant.with(successor, null);
        }).size();
    }

    /** Applies a rule to all grants of a mount. It commits only if one of them changes. */
    private List<Transition> rewrite(String mount, Rule rule) {
        NamespaceReads latest = mounts.reads(runner.latest(), mount);
        if (cached(latest.view).map(Held::grant)
                .allMatch(grant -> grant.mount() != latest.mount || rule.apply(latest, grant).equals(grant))) {
            return new ArrayList<>();
        }
        List<Transition> transitions = new ArrayList<>();
        changeUsers.accept(txn -> {
            transitions.clear();
            NamespaceReads reads = mounts.reads(txn, mount);
            for (Held held : read(txn)) {
                Granted after = held.grant.mount() == reads.mount ? rule.apply(reads, held.grant) : held.grant;
                if (!after.equals(held.grant)) {
                    replace(txn, reads, held, after);
                    transitions.add(new Transition(held.grant, after,
                            after.suspension() == null ? pathOf(reads, after.directory()) : after.suspension().path()));
                }
            }
        });
        return transitions;
    }

    /** Replaces one grant. If the grantee has another one on the new directory, the stronger of the two stays. */
    private void replace(Txn txn, NamespaceReads reads, Held held, Granted after) {
        UserTable.put(txn, held.grantee, user -> {
            List<Granted> grants = new ArrayList<>(user.grants());
            if (!grants.remove(held.grant)) {
                return user;
            }
            Predicate<Granted> isRival = other -> other.mount() == after.mount()
                    && other.directory() == after.directory() && other.isInForce();
            if (!after.isInForce()) {
                grants.add(after);
            } else if (grants.stream().filter(isRival)
                    .noneMatch(other -> other.privilege().compareTo(after.privilege()) >= 0)) {
                grants.removeIf(isRival);
                grants.add(after);
            }
            return user.withGrants(grants);
        });
        if (held.grant.isInForce() && (!after.isInForce() || after.directory() != held.grant.directory())) {
            RecordedPaths.delete(txn, reads.mount, OwnedKind.GRANT, held.grant.directory(), held.grantee);
        }
        if (after.suspension() == null) {
            new RecordedPaths(reads, OwnedKind.GRANT).attach(txn, after.directory(), held.grantee);
        }
    }
}
