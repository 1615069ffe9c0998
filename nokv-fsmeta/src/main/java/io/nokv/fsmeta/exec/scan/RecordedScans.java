package io.nokv.fsmeta.exec.scan;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.exec.auth.GrantStates;
import io.nokv.fsmeta.exec.change.DirectoryDigests;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.mount.SourceTable;
import io.nokv.fsmeta.exec.quota.Quotas;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The {@link Sources} of an executor. It runs the steps of scans, and leaves the leases of followers to the {@link SourceTable}. Thread-safe. */
public record RecordedScans(SourceTable followers, GrantStates grants, Quotas quotas) implements Sources {
    @Override
    public List<Source> list(String mount, long version) {
        return followers.list(mount, version);
    }

    @Override
    public Source change(String mount, long directory, SourceChange change) {
        return followers.change(mount, directory, change);
    }

    @Override
    public List<List<Sources.Match>> find(String mount, long directory, List<Sources.Identity> identities) {
        return followers.find(mount, directory, identities);
    }

    private NamespaceReads reads(String mount, long version) {
        TxnRunner runner = followers.runner();
        return followers.mounts().reads(version == 0 ? runner.latest() : runner.viewAt(version), mount);
    }

    @Override
    public List<Import> imports(String mount, long version) {
        return followers.reading().pass(() -> ImportRows.list(reads(mount, version)));
    }

    @Override
    public KeptAttributes.Page kept(String mount, KeptAttributes.Query query) {
        requireBatch(query.matches().size());
        return followers.reading().pass(() -> KeptPages.read(reads(mount, query.version()), query));
    }

    private static void requireBatch(int size) {
        if (size > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a step of a scan can name at most " + Namespace.MAX_PAGE + " entries, not " + size);
        }
    }

    @Override
    public ScanStatus scan(String mount, long directory, ScanStep step) {
        boolean onlyReads = step instanceof ScanStep.Begin begin && begin.isDryRun();
        return (onlyReads ? followers.reading() : followers.changing()).pass(() -> {
            NamespaceReads reads = reads(mount, 0);
            SourceTable.requireInTree(reads, directory);
            return run(reads, directory, step);
        });
    }

    private ScanStatus run(NamespaceReads latest, long top, ScanStep step) {
        String mount = latest.mountName;
        long now = followers.clock().wallMillis();
        ScanStatus.Owners owners = ScanStatus.Owners.NONE;
        List<KeptAttributes.Id> kept = List.of();
        List<GrantStates.Transition> transitions = List.of();
        switch (step) {
            case ScanStep.Begin begin -> owners = begin.isDryRun()
                    ? new ScanStart(latest, top, begin, now).run(null)
                    : commit(mount, (txn, reads) -> new ScanStart(reads, top, begin, now).run(txn));
            case ScanStep.Compare compare -> {
                requireBatch(compare.listings().size());
                return new ScanStatus(owners, List.of(), kept, List.of(), List.of(), unchanged(mount, compare));
            }
            case ScanStep.Finish finish -> {
                return commit(mount, (txn, reads) -> {
                    new ImportRows(reads, top).finish(txn, finish);
                    return ScanStatus.NONE;
                });
            }
            case ScanStep.Drop drop -> {
                return commit(mount, (txn, reads) -> {
                    new ImportRows(reads, top).drop(txn, drop.number());
                    return ScanStatus.NONE;
                });
            }
            case ScanStep.Release release -> {
                requireBatch(release.settled().size() + release.decided().size());
                return commit(mount, (txn, reads) -> {
                    new KeptRows(reads, top).release(txn, release);
                    return ScanStatus.NONE;
                });
            }
            case ScanStep.Keep keep -> {
                requireBatch(keep.departures().size());
                kept = keep.onlyGrants() ? List.of() : keep(latest, top, keep, now);
                transitions = grants.suspend(mount, top, keep.departures().stream()
                        .filter(each -> each.names().isEmpty() && !each.fate().isPending())
                        .map(ScanStep.Departure::inode).filter(inode -> inode != top)
                        .collect(Collectors.toSet()), true);
            }
            case ScanStep.SuspendGrants suspend -> {
                if (suspend.directory() != top || new ImportRows(latest, top).hasOuterSource()) {
                    transitions = grants.suspend(mount, top, Set.of(suspend.directory()), false);
                }
            }
            case ScanStep.SettleGrants _ -> transitions = settle(latest, top);
        }
        return new ScanStatus(owners, grants.awaited(transitions.isEmpty() ? latest : reads(mount, 0), top), kept,
                paths(transitions, true), paths(transitions, false));
    }

    private static List<String> paths(List<GrantStates.Transition> transitions, boolean areSuspended) {
        return transitions.stream().filter(each -> (each.after().suspension() != null) == areSuspended)
                .map(GrantStates.Transition::path).distinct().toList();
    }

    private <T> T commit(String mount, BiFunction<Txn, NamespaceReads, T> body) {
        return followers.attempts().runContended(txn -> {
            NamespaceReads reads = followers.mounts().reads(txn, mount);
            followers.mounts().admit(txn, reads.mount, mount);
            return body.apply(txn, reads);
        }).value();
    }

    /** Returns the directories that equal their listings. It commits only if it corrects a digest. */
    private List<Long> unchanged(String mount, ScanStep.Compare compare) {
        List<ScanStep.Listing> listings = compare.listings().stream()
                .filter(each -> each.directory() > 0 && Inodes.mayBeDirectory(each.directory())).toList();
        if (listings.isEmpty() || !followers.runner().isActive(FormatFeature.DIRECTORY_DIGESTS)) {
            return List.of();
        }
        return commit(mount, (txn, reads) -> {
            List<byte[]> states = txn
                    .multiGet(listings.stream().map(each -> Keys.directory(reads.mount, each.directory())).toList());
            Set<Long> seen = new HashSet<>();
            return IntStream.range(0, listings.size())
                    .filter(i -> states.get(i) != null && seen.add(listings.get(i).directory())
                            && DirectoryDigests.matches(txn, reads.mount, states.get(i), listings.get(i)))
                    .mapToObj(i -> listings.get(i).directory()).toList();
        });
    }

    /** Stores the rows in transactions of a bounded size. A step without custom attributes commits nothing. */
    private List<KeptAttributes.Id> keep(NamespaceReads latest, long top, ScanStep.Keep keep, long now) {
        List<KeptAttributes.Id> removed = new ArrayList<>();
        new KeptRows(latest, top).plan(keep, now, rows -> {
            commit(latest.mountName, (txn, reads) -> {
                new KeptRows(reads, top).put(txn, rows);
                return rows;
            });
            rows.stream().filter(row -> row.fate() == KeptAttributes.Fate.REMOVED)
                    .forEach(row -> removed.add(row.id()));
        });
        return removed;
    }

    private List<GrantStates.Transition> settle(NamespaceReads latest, long top) {
        String mount = latest.mountName;
        List<Sources.Identity> awaited = grants.awaited(latest, top).stream().map(ScanStatus.Awaited::identity)
                .toList();
        List<Long> found = new ArrayList<>();
        for (int done = 0; done < awaited.size();) {
            for (List<Sources.Match> matches : find(mount, top,
                    awaited.subList(done, Math.min(awaited.size(), done + Namespace.MAX_PAGE)))) {
                matches.stream().filter(match -> !match.isTrashed()).forEach(match -> found.add(match.entry().inode()));
                done++;
            }
        }
        List<GrantStates.Transition> transitions = grants.settle(mount, top, found);
        transitions.forEach(each -> moveQuota(reads(mount, 0), each.before().directory(), each.after().directory()));
        return transitions;
    }

    /** Gives the new entry of a directory the quota of its entry in the trash, so that the grantee does not get back unlimited space. */
    private void moveQuota(NamespaceReads reads, long from, long to) {
        QuotaRecord quota = SettingsRows.quota(reads.view, reads.mount, from);
        if (quota != null && !OwnedInventory.isAtOrBelow(reads, from, Namespace.ROOT_INODE)
                && SettingsRows.quota(reads.view, reads.mount, to) == null && from != to) {
            quotas.set(reads.mountName, to, quota.limitBytes(), quota.limitInodes());
        }
    }
}
