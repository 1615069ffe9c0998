package io.nokv.load.tree;

import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.Sources;
import io.nokv.load.posix.FileSystems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The facts that one import, load or follower records in the database: its source, the coverage of each scan, and the suspension of grants.
 * Each entry names the source that owns it. Thread-safe.
 */
public final class ScanRecord {
    /** The record of a writer that is no scan, such as a restore. It stores nothing and protects nothing. */
    static final ScanRecord NONE = new ScanRecord(null, "", 0,
            new Settings(ScanOrigin.of(""), Import.Kind.LOAD, LoadOptions.DEFAULTS.withReach(LoadOptions.Reach.ALL),
                    false, _ -> {}));

    /**
     * The description of a scan.
     *
     * @param keepsAttributes false if the source owns all extended attributes
     * @param notices receives the warnings about grants, quotas and snapshots
     */
    public record Settings(ScanOrigin origin, Import.Kind kind, LoadOptions options, boolean keepsAttributes,
            Consumer<String> notices) {}

    private final @Nullable Namespace namespace;
    private final String mount;
    private final long top;
    private final Settings settings;
    private final KeptLabels kept = new KeptLabels(this);
    final RemovalGuard guard = new RemovalGuard();
    private final ScanCoverage coverage = new ScanCoverage();
    /** Null until the scan begins, and in a dry run without a target directory. */
    private volatile ScanStatus.@Nullable Owners owners;
    private volatile boolean isRecorded;
    private volatile boolean ownsRow;
    private volatile long lastScanMillis;
    private volatile boolean hasNewAddress;
    private volatile ScanStep.@Nullable Begin begun;
    private volatile ScanExclusions exclusions = ScanExclusions.NONE;
    private volatile LossCheck lossCheck = LossCheck.NONE;
    /** The imports and followers of the mount, from before the scan began. */
    private volatile List<Import> neighbors = List.of();
    /** The targets of the different sources among them. */
    private volatile Set<Long> foreignTargets = Set.of();
    /** The numbers of the earlier imports of subdirectories, by their targets. */
    private volatile Map<Long, Long> parts = Map.of();
    /** The targets of those that this scan has entered, by their numbers. The scan takes over their entries, and drops them when it is complete. */
    private final Map<Long, Long> absorbed = new ConcurrentHashMap<>();
    /** The directories that suspended grants wait for, by their inode numbers in the source. */
    private volatile Map<Long, List<ScanStatus.Awaited>> awaited = Map.of();
    private final AtomicBoolean hasChanges = new AtomicBoolean();

    ScanRecord(@Nullable Namespace namespace, String mount, long top, Settings settings) {
        this.namespace = namespace;
        this.mount = mount;
        this.top = top;
        this.settings = settings;
    }

    /** Sets the exclusions that are stored with the source. Call it before the scan begins. */
    public void setExclusions(ScanExclusions value) {
        exclusions = value;
    }

    /** Returns the recorded source of which this import updates a subdirectory, or null. */
    public ScanStatus.@Nullable Enclosing enclosing() {
        ScanStatus.Owners known = owners;
        return known == null ? null : known.enclosing();
    }

    /** Makes a dry run fail at a deletion that would remove data of a user. */
    public void setLossCheck(LossCheck value) {
        lossCheck = value;
    }

    LossCheck lossCheck() {
        return lossCheck;
    }

    /**
     * Returns the sources that the scan would meet, and stores nothing.
     *
     * @throws NamespaceException ALREADY_EXISTS if a different source has the target
     */
    public ScanStatus.Owners preview() {
        if (top == 0) {
            return ScanStatus.Owners.NONE;
        } else if (!TreeWriter.RETRIES.call(requireNonNull(namespace), Namespace::capabilities)
                .contains(Capability.OWNED_TARGETS)) {
            throw new NamespaceException(Reason.UNSUPPORTED, "cannot import " + address()
                    + ", because the server does not check which source has the target directory;"
                    + " upgrade the server to release 0.10.0 first");
        }
        return send(settings.origin.begin(settings.kind, settings.options, exclusions).asDryRun()).owners();
    }

    /** Starts an import or a load like {@link #begin(Sources.Identity)}. */
    public void begin() {
        begin(settings.origin.top());
    }

    /** Returns the other imports and followers of the mount. */
    public List<Import> neighbors() {
        return neighbors;
    }

    /** Returns the number of the scan's source, or 0 if it has none. */
    public long number() {
        ScanStatus.Owners known = owners;
        return known == null ? 0 : known.own();
    }

    /** Returns whether a directory is the target of a different import or follower, so that the scan must write nothing there. */
    boolean isForeignTarget(long directory) {
        return !foreignTargets.isEmpty() && foreignTargets.contains(directory);
    }

    /** Notes that the scan reads all of a stored directory. Call it before the directory's entries are written. */
    void enter(long directory) {
        Long part = parts.isEmpty() ? null : parts.get(directory);
        if (part != null) {
            absorbed.put(part, directory);
        }
    }

    /** Returns the time at which the last finished scan of an import's source started, or 0 if there is none. */
    public long lastScanMillis() {
        return lastScanMillis;
    }

    /** Returns whether the scan has begun, and is no dry run. */
    boolean writesIdentities() {
        return begun != null && !settings.options.dryRun();
    }

    boolean isLoad() {
        return settings.kind == Import.Kind.LOAD;
    }

    /**
     * Returns whether the target of a load is a subdirectory of a source above it. A list has no address to show that, but the target's entry names the
     * source that has brought it.
     */
    public boolean loadsSubdirectory(Attributes target) {
        ScanStatus.Owners known = owners;
        return known != null && (known.joint().contains(target.facts().source())
                || (target.facts().isShared() && !known.joint().isEmpty()));
    }

    /** Queries whether the scan reads a subdirectory of a recorded source. That source may have been recorded since the scan began. */
    boolean isOfSubdirectory() {
        return send(requireNonNull(begun).asDryRun()).owners().isOfSubdirectory();
    }

    /** Starts a scan of the whole source. A follower calls it for each comparison. */
    public void begin(Sources.Identity identity) {
        coverage.reset();
        if (top == 0) {
            return;
        }
        LoadOptions options = settings.options;
        List<Import> before = isLoad()
                ? List.of()
                : TreeWriter.RETRIES.call(requireNonNull(namespace), target -> target.sources().imports(mount, 0));
        ScanStep.Begin begin = settings.origin.withTop(identity).begin(settings.kind, options, exclusions);
        try {
            owners = send(begin).owners();
            isRecorded = !options.dryRun();
            ownsRow = isRecorded && number() != 0;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED && e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
            // The user may only change parts of the directory.
            owners = send(begin.asDryRun()).owners();
            isRecorded = e.reason() == Reason.PERMISSION_DENIED;
            ownsRow = false;
        }
        begun = begin;
        relateTo(before, requireNonNull(owners));
        hasChanges.set(true);
        kept.load();
    }

    private void relateTo(List<Import> sources, ScanStatus.Owners known) {
        neighbors = sources.stream()
                .filter(source -> source.kind() != Import.Kind.LOAD && source.number() != known.own()).toList();
        foreignTargets = neighbors.stream()
                .filter(source -> protectsEntries() && known.separate().contains(source.number()))
                .map(Import::directory).collect(Collectors.toSet());
        absorbed.clear();
        parts = neighbors.stream()
                .filter(source -> source.kind() == Import.Kind.IMPORT && known.enclosing() == null
                        && !known.history().isMerged() && known.joint().contains(source.number()))
                .collect(Collectors.toMap(Import::directory, Import::number, Math::max));
        List<Import> own = sources.stream().filter(source -> source.number() == known.own()).toList();
        lastScanMillis = own.stream().mapToLong(source -> source.coverage().startedAtMillis()).max().orElse(0);
        // A user who sees only a subdirectory receives the enclosing source as its row, with a hidden address.
        hasNewAddress = settings.kind == Import.Kind.IMPORT && known.enclosing() == null
                && own.stream().filter(source -> source.directory() == top)
                        .map(source -> ScanOrigin.withoutHost(source.address()))
                        .anyMatch(old -> !old.equals(address()) && !old.equals(settings.origin.alias()));
    }

    /**
     * Returns whether the database keeps the custom attributes of removed entries, and suspends grants. It does neither
     * in a dry run, nor for a user whose grants cover only parts of the directory.
     */
    public boolean isRecorded() {
        return isRecorded;
    }

    /** Throws NOT_PERMITTED if replacing the entry at a path would lose its custom attributes. */
    public void requireCanKeep(String path) {
        if (!isRecorded && !settings.options.dryRun()) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "cannot replace " + BytePaths.shown(path)
                    + ", because keeping its custom attributes requires write access to the whole target directory");
        }
    }

    public KeptLabels kept() {
        return kept;
    }

    public ScanCoverage coverage() {
        return coverage;
    }

    /** Returns whether the scan leaves stored bytes and the entries of other sources alone. */
    boolean protectsEntries() {
        return !settings.options.mirrors();
    }

    String address() {
        return settings.origin.address();
    }

    boolean keepsAttributes() {
        return settings.keepsAttributes;
    }

    ScanStatus send(ScanStep step) {
        ScanStatus status = TreeWriter.RETRIES.call(requireNonNull(namespace),
                target -> target.sources().scan(mount, top, step));
        if (!(step instanceof ScanStep.Finish || step instanceof ScanStep.Release
                || step instanceof ScanStep.Compare)) {
            awaited = status.awaited().stream().collect(Collectors.groupingBy(each -> each.identity().inode()));
        }
        status.suspended().forEach(path -> settings.notices.accept("the grants on " + path
                + " are suspended, because the source has removed or replaced that directory; to give them to the directory at this path, run SELECT resume_grants('"
                + path.replace("'", "''") + "') as an administrator"));
        status.resumed().forEach(path -> settings.notices.accept("the grants on " + path + " are in force again"));
        return status;
    }

    /** Passes the kept attributes of a selection to {@code visitor}. */
    void query(KeptAttributes.Selection selection, List<Long> matches, Consumer<KeptAttributes> visitor) {
        KeptAttributes.Query query = new KeptAttributes.Query(top, selection, matches, "", 0);
        do {
            KeptAttributes.Query current = query;
            KeptAttributes.Page page = TreeWriter.RETRIES.call(requireNonNull(namespace),
                    target -> target.sources().kept(mount, current));
            page.rows().forEach(visitor);
            query = query.continuing(page);
        } while (!query.after().isEmpty());
    }

    /** Prepares an entry of the source for its write. */
    void observe(PathEntry entry) {
        if (owners == null) {
            return;
        }
        entry.scan = this;
        coverage.add(entry);
        // The server finds a directory that has returned through the identity map.
        if (awaiting(entry).findAny().isPresent()) {
            entry.set(EntryField.MAPPED, 1);
        }
    }

    private Stream<ScanStatus.Awaited> awaiting(PathEntry entry) {
        return awaited.isEmpty() || !entry.isDirectory()
                ? Stream.empty()
                : awaited.getOrDefault(entry.get(EntryField.SOURCE_INODE, 0), List.of()).stream()
                        .filter(each -> each.identity().birthNs() == entry.get(EntryField.SOURCE_BIRTH, 0));
    }

    /** Returns whether a suspended grant waits for a directory whose stored entry has, or had, the files of another one. */
    boolean needsNewEntry(PathEntry directory, Attributes stored) {
        return awaiting(directory)
                .anyMatch(each -> directory.hasOtherIdentityThan(stored) || each.reusedEntry() == stored.inode());
    }

    /** Returns whether another source owns an entry, so that this scan must not delete it. */
    boolean isForeign(SourceFacts facts) {
        ScanStatus.Owners known = owners;
        return known != null && facts.source() != 0 && known.isSeparate(facts.source()) && !isLinked(facts, known);
    }

    /** Returns whether a file may have names in several sources. Each name then belongs to the source of its directory. */
    private static boolean isLinked(SourceFacts facts, ScanStatus.Owners known) {
        return facts.linkCount() > 1 && facts.source() != 0 && !known.history().isMerged();
    }

    /** Returns whether the origin of an entry keeps the scan from deleting it, although the source lacks or excludes it. */
    boolean mustKeep(Attributes stored, boolean isExcluded) {
        ScanStatus.Owners known = owners;
        SourceFacts facts = stored.facts();
        if (known == null || (facts.source() != 0 && facts.source() == known.own())) {
            return false;
        } else if (facts.source() != 0 && known.joint().contains(facts.source())) {
            // The other scans of the same tree have their own exclusions.
            return isExcluded && !absorbed.containsKey(facts.source());
        } else if (known.history().isMerged()) {
            return true;
        } else if (stored.isDirectory() ? isParentOfTarget(facts) : facts.isShared()) {
            return false;
        }
        return isForeign(facts) || (settings.options.reach() == LoadOptions.Reach.OWN && !isLinked(facts, known));
    }

    /** Returns whether an import has created a directory as a parent of its target. Such a directory has no fact but its identity. */
    static boolean isParentOfTarget(SourceFacts directory) {
        return directory.source() == 0 && directory.inode() != 0 && directory.allocatedBytes() == SourceFacts.UNKNOWN;
    }

    /** Returns whether the scan deletes the stored entries that it excludes. The exclusions of a refresh do not apply to its whole source. */
    boolean deletesExcluded() {
        return settings.options.delete() && owners != null && enclosing() == null;
    }

    /** Returns whether a scan of this tree has written an entry. */
    public boolean isOwn(SourceFacts facts) {
        return (facts.source() != 0 || facts.inode() != 0) && !isForeign(facts);
    }

    /** Returns the facts with the source that owns an entry once this scan has found it. A list takes no entry from another source. */
    SourceFacts claim(SourceFacts stored, boolean isDirectory) {
        ScanStatus.Owners known = owners;
        // A list can name any path, so it does not show that the source has the entry there.
        SourceFacts facts = settings.kind == Import.Kind.LOAD
                ? stored
                : stored.withUnconfirmed(staysUnconfirmed(stored));
        if (known == null || known.own() == 0 || facts.source() == known.own()
                || (known.joint().contains(facts.source()) && !absorbed.containsKey(facts.source()))) {
            return facts;
        } else if (isLinked(facts, known) && !absorbed.containsKey(facts.source()) && (known.isSeparate(facts.source())
                || neighbors.stream().anyMatch(each -> each.number() == stored.source()))) {
            // The mark outlasts the link count, which the other source lowers before this one has deleted its name.
            return settings.kind == Import.Kind.LOAD ? facts : facts.withSource(facts.source(), true);
        } else if (protectsEntries() && isForeign(facts) && (isDirectory || !facts.isShared())) {
            return facts.withSource(settings.kind == Import.Kind.LOAD ? facts.source() : known.own(), isDirectory);
        }
        return facts.withSource(known.own(), facts.isShared());
    }

    /** The entries below a directory that the scan has not read may be from the source's former address. */
    private boolean staysUnconfirmed(SourceFacts stored) {
        return stored.scanState() != SourceFacts.ScanState.READ
                && (stored.isUnconfirmed() || isOfFormerAddress(stored));
    }

    /** Returns whether the source has found an entry at an address that this scan has replaced. */
    boolean isOfFormerAddress(SourceFacts stored) {
        return hasNewAddress && stored.source() != 0 && !isForeign(stored);
    }

    /**
     * Returns the merged directories of a stored entry after this scan has written it. A write of an identity drops the directory of its own source, so that
     * one that was replaced is not recognized later.
     */
    List<SourceFacts.MergedDirectory> mergedAfter(SourceFacts stored, boolean writesIdentity) {
        ScanStatus.Owners known = owners;
        if (known == null || known.own() == 0 || !protectsEntries()) {
            return writesIdentity ? List.of() : stored.merged();
        }
        List<SourceFacts.MergedDirectory> merged = new ArrayList<>(stored.merged());
        // An owner that is in the list has claimed the entry without an identity, so the stored one is not its own.
        if (isForeign(stored) && settings.kind != Import.Kind.LOAD && stored.inode() != 0
                && merged.stream().noneMatch(each -> each.source() == stored.source())) {
            merged.addFirst(new SourceFacts.MergedDirectory(stored.source(), stored.inode(), stored.birthNs(),
                    stored.handle()));
        }
        merged.removeIf(each -> writesIdentity && !known.isSeparate(each.source()));
        return merged.subList(0, Math.min(merged.size(), SourceFacts.MAX_MERGED_DIRECTORIES));
    }

    /**
     * Returns whether a directory of the source has taken the path of a stored one. It has not if another source has written the entry last, and the entry
     * records that this source had the same directory there.
     */
    public boolean displaces(PathEntry directory, Attributes stored) {
        ScanStatus.Owners known = owners;
        long birthNs = directory.get(EntryField.SOURCE_BIRTH, 0);
        long handle = directory.get(EntryField.SOURCE_HANDLE, 0);
        // File systems reuse inode numbers, so the number alone is no proof.
        return directory.hasOtherIdentityThan(stored) && (known == null || stored.facts().merged().stream()
                .noneMatch(each -> each.source() == known.own() && each.birthNs() == birthNs
                        && each.inode() == directory.get(EntryField.SOURCE_INODE, 0)
                        && (birthNs != 0 || (handle != 0 && each.handle() == handle))));
    }

    /** Runs before each transaction of the scan. */
    void beforeCommit() {
        if (isRecorded) {
            hasChanges.set(true);
            kept.flush();
        }
    }

    /** Returns the directories whose stored entries equal their listings. */
    List<Long> compare(List<ScanStep.Listing> listings) {
        return isRecorded && !listings.isEmpty() ? send(new ScanStep.Compare(listings)).unchanged() : List.of();
    }

    /** Returns whether another source has files that this scan does not read, and shares no directory with it. */
    public boolean isApartFrom(Import neighbor) {
        ScanStatus.Owners known = requireNonNull(owners);
        return !known.history().isMerged() && !known.joint().contains(neighbor.number());
    }

    /** Returns whether the scan's user may change the whole target of another source. */
    public boolean mayChange(Import neighbor) {
        try {
            TreeWriter.RETRIES.call(requireNonNull(namespace),
                    target -> target.sources().scan(mount, neighbor.directory(), new ScanStep.Compare(List.of())));
            return true;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED && e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    /** Warns that the grants, quotas or snapshots of a directory are affected. */
    public void warn(String message) {
        settings.notices.accept(message);
    }

    /** Suspends the grants of an entry before it stands for another directory. */
    public void suspendGrants(Entry directory) {
        send(new ScanStep.SuspendGrants(directory.inode()));
    }

    /** Resumes the grants whose directories the scan has found again, and moves those that are bound to paths. */
    public void settleGrants() {
        if (isRecorded && hasChanges.get()) {
            send(new ScanStep.SettleGrants());
            hasChanges.set(false);
        }
    }

    /** Ends a scan of the whole source, and stores its coverage. */
    public void finish(long entries, FileSystems.Space space, SourceHealth.AccessTimes accessTimes) {
        finish(entries, settings.options.delete(), space, accessTimes);
    }

    /**
     * Ends a scan like the method above.
     *
     * @param isPruned whether the scan has left none of its entries that the source lacks
     */
    public void finish(long entries, boolean isPruned, FileSystems.Space space, SourceHealth.AccessTimes accessTimes) {
        settleGrants();
        if (ownsRow) {
            Import.Coverage result = coverage.result(entries, isPruned ? 0 : Import.Coverage.UNKNOWN, space,
                    accessTimes);
            send(new ScanStep.Finish(number(), result));
            if (isPruned && result.unreadDirectories() == 0) {
                absorbed.forEach((part, directory) -> TreeWriter.RETRIES.call(requireNonNull(namespace),
                        target -> target.sources().scan(mount, directory, new ScanStep.Drop(part))));
            }
        }
    }
}
