package io.nokv.load.follow;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.TargetDirectory;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/** Follows one source: waits as a standby while another follower is active, and otherwise keeps the directory equal to the source. */
public final class Follower implements Runnable {
    /** The value of {@link Settings#events} for a source that is only compared. */
    public static final String NO_EVENTS = "none";

    private static final long STANDBY_MILLIS = 500;

    /**
     * What to follow, and how.
     *
     * @param events the kind of events, for the table {@code sources}
     * @param name distinguishes this follower from all others
     * @param compareMillis the time from the end of one comparison to the start of the next
     * @param writing with {@link LoadOptions#delete}, a directory that has entries may get its first source
     */
    public record Settings(String mount, String path, String address, String events, String name, long compareMillis,
            long leaseMillis, LoadOptions writing) {}

    private final Namespace namespace;
    private final TargetDirectory target;
    private final Settings settings;
    private final Function<Mirror.Context, Mirror> mirrors;
    private final Hints hints;
    private final Consumer<String> notices;
    private volatile boolean stopped;
    private String lastNotice = "";
    private ScanOrigin origin;

    public Follower(Namespace namespace, TargetDirectory target, Settings settings,
            Function<Mirror.Context, Mirror> mirrors, Hints hints, Consumer<String> notices) {
        this.namespace = namespace;
        this.target = target;
        this.settings = settings;
        this.mirrors = mirrors;
        this.hints = hints;
        this.notices = notices;
        this.origin = ScanOrigin.of(settings.address);
    }

    /** Sets the facts by which the server recognizes the source. Without them, the server has only the address and the name of this machine. */
    public Follower withOrigin(ScanOrigin value) {
        origin = value;
        return this;
    }

    /**
     * Runs until {@link #stop}, or until the hints have ended and are applied. It outlasts failures of the source and of the servers.
     *
     * @throws NamespaceException if the source has been dropped, or cannot be claimed
     */
    @Override
    public void run() {
        boolean exists = hasSource();
        newScan().preview();
        if (!exists && (!settings.writing.delete() || settings.writing.deletesByDefault())
                && !namespace.readDir(settings.mount, target.inode(), null, 1, 0).items().isEmpty()) {
            throw new NamespaceException(Reason.NOT_EMPTY, settings.path + " in mount " + settings.mount
                    + " is not empty, and following deletes every entry that the source lacks; pass --delete to confirm");
        }
        while (!stopped) {
            Source claimed;
            try {
                if (exists && !hasSource()) {
                    throw dropped();
                }
                // A standby for a different source would replace the index when it takes over.
                newScan().preview();
                claimed = change(
                        new SourceChange.Claim(settings.address, settings.events, settings.name, settings.leaseMillis));
            } catch (NamespaceException e) {
                if (SourceLease.isFinal(e) || (!exists && e.reason() != Reason.CONFLICT)) {
                    throw e;
                }
                standBy("cannot claim the source: " + e.getMessage() + "; retrying");
                continue;
            }
            exists = true;
            if (claimed.lease().token() == 0) {
                standBy("standing by, because " + claimed.follower() + " follows " + settings.address);
            } else {
                follow(claimed);
            }
        }
    }

    private boolean hasSource() {
        return namespace.sources().list(settings.mount, 0).stream()
                .anyMatch(source -> source.directory() == target.inode());
    }

    private NamespaceException dropped() {
        return new NamespaceException(Reason.NOT_FOUND,
                "stopped following " + settings.address + ": the source was dropped, or its directory was removed");
    }

    private Source change(SourceChange change) {
        return namespace.sources().change(settings.mount, target.inode(), change);
    }

    private void standBy(String reason) {
        tell(reason);
        hints.takeLoss();
        hints.await(STANDBY_MILLIS);
    }

    private void tell(String notice) {
        if (!notice.equals(lastNotice)) {
            lastNotice = notice;
            notices.accept(notice);
        }
    }

    private ScanRecord newScan() {
        LoadOptions given = settings.writing;
        return target.scanWith(namespace, new ScanRecord.Settings(origin, Import.Kind.FOLLOWER,
                new LoadOptions(true, true, false, given.batch(), given.inFlight())
                        .withReach(given.reach() == LoadOptions.Reach.OWN ? LoadOptions.Reach.UNOWNED : given.reach()),
                true, notices));
    }

    private void follow(Source claimed) {
        newScan();
        hints.setOpen(true);
        Mirror.Context context = new Mirror.Context(namespace, target,
                settings.writing.withToken(claimed.lease().token()), hints, new Problems(hints::now),
                claimed.lease().memo(),
                Objects.requireNonNull(claimed.scans()), hints.now());
        try (SourceLease lease = new SourceLease(this::change, claimed, hints);
                Mirror mirror = mirrors.apply(context)) {
            tell("following " + settings.address + " into " + settings.path + " of mount " + settings.mount);
            Rounds rounds = new Rounds(mirror, lease, context, settings, this::tell);
            while (!stopped) {
                NamespaceException end = lease.end();
                if (end != null && end.reason() != Reason.FENCED) {
                    throw end.reason() == Reason.NOT_FOUND ? dropped() : end;
                }
                if (end != null) {
                    tell("lost the lease: " + end.getMessage());
                    return;
                }
                if (!rounds.next()) {
                    stop();
                }
            }
        } finally {
            hints.setOpen(false);
        }
    }

    /** Makes {@link #run} release the lease and return, after the work that is in progress. Thread-safe. */
    public void stop() {
        stopped = true;
    }
}
